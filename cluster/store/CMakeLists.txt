grey_module(cluster_store DEPS base metrics transport storage cluster_ring cluster_register cluster_listing cluster_repair
  LIBS Boost::headers TEST_DEPS storage_memory storage_testing)
grey_hot_path(cluster_store gated_answers.cc replica.cc replica_reads.cc store_node.cc)
