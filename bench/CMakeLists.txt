# Benchmarks: programs whose names end in _bench; `make bench` runs them all.
grey_program(storage_bench SOURCES storage_bench.cc DEPS storage_rocksdb storage_testing
  LIBS benchmark::benchmark benchmark::benchmark_main)
grey_program(leaves_bench SOURCES leaves.cc
  DEPS storage_rocksdb storage_testing cluster_repair cluster_store transport_select
  LIBS benchmark::benchmark benchmark::benchmark_main)
grey_program(merges_bench SOURCES merges.cc
  DEPS flags base storage_rocksdb storage_testing cluster_register cluster_ring cluster_store load_core)
grey_program(codec_bench SOURCES codec.cc DEPS base protocol cluster_config cluster_register
  LIBS benchmark::benchmark benchmark::benchmark_main)
grey_program(transport_echo_bench
  SOURCES transport_echo_main.cc echo_meter.cc echo_over_transport.cc echo_bare_uring.cc bare_ring.cc
  DEPS base transport transport_uring transport_asio)
grey_program(fault_recovery_bench SOURCES fault_recovery.cc DEPS flags base client dev_cluster load)
add_dependencies(fault_recovery_bench greyd)
grey_program(rebuild_bench SOURCES rebuild.cc DEPS flags base client dev_cluster load load_core protocol)
add_dependencies(rebuild_bench greyd)
grey_program(repair_bench SOURCES repair.cc prefill.cc
  DEPS flags base client dev_cluster load_core protocol cluster_config cluster_register cluster_ring
    cluster_store storage_data_directory storage_rocksdb transport_select)
add_dependencies(repair_bench greyd)
grey_program(memory_bench SOURCES memory_bench.cc DEPS flags base client dev_cluster load protocol unruly
  LIBS nlohmann_json::nlohmann_json)
add_dependencies(memory_bench greyd)
grey_program(overload_bench SOURCES overload.cc open_loop.cc
  DEPS flags base protocol rpc transport transport_asio cluster_ring dev_cluster
  LIBS nlohmann_json::nlohmann_json)
add_dependencies(overload_bench greyd)
grey_program(list_under_writes_bench SOURCES list_under_writes.cc
  DEPS flags base client dev_cluster load)
add_dependencies(list_under_writes_bench greyd)
grey_program(lanes_bench SOURCES lanes.cc
  DEPS flags base protocol rpc transport transport_select cluster_node
  LIBS nlohmann_json::nlohmann_json)
grey_program(purge_bench SOURCES purge_bench.cc DEPS flags base client dev_cluster)
add_dependencies(purge_bench greyd)
grey_program(placement_bench SOURCES placement.cc DEPS base cluster_ring)
grey_program(lincheck_bench SOURCES lincheck.cc DEPS base lincheck LIBS benchmark::benchmark)
grey_program(prefetch_bench SOURCES prefetch.cc DEPS base
  LIBS benchmark::benchmark benchmark::benchmark_main)
grey_program(hash_bench SOURCES hash.cc DEPS base)
grey_program(copy_bench SOURCES copy.cc DEPS base
  LIBS benchmark::benchmark benchmark::benchmark_main)
# For LD_PRELOAD, by gets_from_the_device.py.
add_library(slow_device MODULE slow_device.cc)
add_subdirectory(compare)
add_subdirectory(instructions)
