grey_module(rpc DEPS base flowcontrol breaker protocol transport TEST_DEPS transport_sim
  HOT channel.cc connection.cc connection_calls.cc connection_core.cc
      connection_requests.cc connection_timers.cc deadline_wheel.cc)

# A binary of its own: it replaces the global allocator to count.
grey_test(rpc_allocation_test SOURCES testing/allocation_test.cc DEPS rpc base_testing)
