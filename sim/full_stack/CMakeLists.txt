grey_module(sim_full_stack DEPS base protocol transport transport_sim rpc storage storage_memory
  cluster_ring cluster_register cluster_repair cluster_store cluster_node cluster_node_testing client sim
  TEST_LIBS fast_allocator)
