# The whole of Grey, end to end: real processes, real sockets, real disks.
grey_test(cluster_e2e_test
  SOURCES scene.cc history_clients.cc program.cc operations_test.cc faults_test.cc
          environments_test.cc listing_test.cc transport_choice_test.cc admin_page.cc admin_test.cc
          metrics_test.cc rebuild_test.cc damage_test.cc shards_test.cc changed_limits_test.cc
          slow_device_test.cc
  DEPS admin base client cluster_node cluster_node_testing dev_cluster lincheck lincheck_formats load protocol recorded_client storage_data_directory storage_rocksdb storage_testing transport_select TIMEOUT 300 PROCESSES)
target_compile_definitions(cluster_e2e_test PRIVATE GREYD_PROGRAM="$<TARGET_FILE:greyd>")
# For LD_PRELOAD, by slow_device_test.cc and bench/more_than_the_device_reads.py.
add_library(far_device MODULE far_device.cc)
target_compile_definitions(cluster_e2e_test PRIVATE FAR_DEVICE="$<TARGET_FILE:far_device>")
add_dependencies(cluster_e2e_test greyd far_device)
