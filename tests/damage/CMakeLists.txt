# One bit of a replica's files is flipped, again and again: it is found or harmless, and nothing wrong is served.
grey_program(grey-damage SOURCES damage_main.cc rig.cc trio.cc sample_data.cc
  DEPS flags base transport storage storage_memory storage_rocksdb storage_data_directory storage_testing cluster_ring cluster_register
       cluster_repair cluster_listing cluster_store node_disk)
grey_test(damage_test SOURCES damage_test.cc rig.cc trio.cc sample_data.cc
  DEPS base transport storage storage_memory storage_rocksdb storage_data_directory storage_testing cluster_ring cluster_register
       cluster_repair cluster_listing cluster_store node_disk
  TIMEOUT 600 THREADS)  # it opens databases hundreds of times, as fast as the disk syncs
