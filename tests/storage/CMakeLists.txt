grey_test(storage_conformance_test
  SOURCES engine_conformance.cc engine_kinds.cc
  DEPS storage_memory storage_rocksdb storage_testing TIMEOUT 300 THREADS)

# RocksDB on a file system that fails on demand.
grey_test(storage_rocksdb_test
  SOURCES rocksdb_engine_test.cc rocksdb_faults_test.cc rocksdb_power_test.cc rocksdb_damage_test.cc
          value_files_test.cc kept_values_test.cc journal_test.cc memtable_test.cc
          rocksdb_loop_test.cc rocksdb_stall_test.cc giving_way_test.cc tuning_test.cc
          rocksdb_checkpoint_test.cc slow_device_test.cc
  DEPS storage_rocksdb storage_testing transport_select THREADS)

# The crash test kills a process of its own many times.
grey_program(storage_crash_child SOURCES crash_child.cc DEPS storage_rocksdb storage_testing
  transport_select)
grey_test(storage_crash_test SOURCES crash_test.cc DEPS storage_rocksdb storage_testing
  THREADS)
target_compile_definitions(storage_crash_test PRIVATE
  GREY_CRASH_CHILD="$<TARGET_FILE:storage_crash_child>")
add_dependencies(storage_crash_test storage_crash_child)
