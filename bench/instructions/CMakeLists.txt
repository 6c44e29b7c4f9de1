grey_program(hot_paths SOURCES hot_paths.cc
  DEPS flags base breaker protocol rpc transport transport_sim cluster_node cluster_node_testing cluster_ring
  LIBS GTest::gtest)
