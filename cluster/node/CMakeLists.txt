grey_module(cluster_node DEPS base metrics flowcontrol breaker protocol transport rpc storage cluster_ring cluster_failure cluster_config cluster_register cluster_listing cluster_repair cluster_store LIBS spdlog::spdlog
  TEST_DEPS cluster_node_testing transport_sim storage_memory storage_testing
  HOT client_answers.cc client_service.cc group_answers.cc lone_reads.cc
      message_group.cc peer_messages.cc replica_service.cc request_groups.cc)
add_subdirectory(testing)
