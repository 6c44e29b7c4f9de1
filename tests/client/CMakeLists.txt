# The client library as a program's part: who owns it, who destroys it, and what then becomes of the
# operations. A binary of its own, so that sanitizers need to build only this.
grey_test(client_lifetimes_test SOURCES lifetimes_test.cc cancellation_test.cc names_test.cc load_test.cc
  DEPS client client_testing client_names THREADS)

# A binary of its own: it replaces the global allocator to count.
grey_test(client_allocation_test SOURCES allocation_test.cc DEPS client client_testing base_testing)
