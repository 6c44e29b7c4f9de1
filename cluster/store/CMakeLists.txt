grey_module(cluster_store DEPS base metrics transport storage cluster_ring cluster_register cluster_listing cluster_repair
  LIBS Boost::headers OpenSSL::Crypto TEST_DEPS storage_memory storage_testing
  HOT gated_answers.cc replica.cc replica_reads.cc store_node.cc stored_record.cc)
grey_test(cluster_store_footprint_test SOURCES testing/footprint_test.cc
  DEPS base_testing cluster_store storage_memory storage_testing)
