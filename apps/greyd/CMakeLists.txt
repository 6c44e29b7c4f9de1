grey_program(greyd SOURCES main.cc daemon.cc process.cc admin.cc service_notify.cc node_secrets.cc peer_check.cc
  descriptors.cc engine_options.cc heap_trimmer.cc loss_request.cc
  DEPS base protocol rpc secrets transport transport_select storage storage_rocksdb storage_data_directory cluster_ring
       cluster_config cluster_node cluster_register cluster_store logging admin node_disk
  LIBS CLI11::CLI11 spdlog::spdlog node_allocator)
grey_test(greyd_trim_test SOURCES trim_policy_test.cc DEPS base)
grey_test(greyd_descriptors_test SOURCES descriptors_test.cc descriptors.cc engine_options.cc
  DEPS base protocol rpc transport_select storage_rocksdb cluster_config cluster_register admin LIBS spdlog::spdlog)
grey_test(greyd_loss_request_test SOURCES loss_request_test.cc loss_request.cc
  DEPS base cluster_store storage_data_directory storage_testing THREADS)

# The allocator with a node's settings, also for the servers of benchmarks that stand for one.
add_library(node_allocator INTERFACE)
target_sources(node_allocator INTERFACE allocator.cc)
target_link_libraries(node_allocator INTERFACE fast_allocator)
