# The linearizability checker stands alone: it knows histories, not Grey.
add_subdirectory(lincheck)
add_subdirectory(full_stack)
grey_module(sim DEPS base transport transport_sim storage storage_memory cluster_ring
  cluster_register cluster_repair cluster_store cluster_node lincheck TEST_LIBS fast_allocator)
