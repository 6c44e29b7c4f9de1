# A node's memory under attack: real processes, real sockets, resident memory as the kernel counts it.
grey_test(memory_e2e_test SOURCES memory_test.cc ../cluster/scene.cc ../cluster/program.cc
  DEPS base client dev_cluster load protocol storage_testing unruly TIMEOUT 300 PROCESSES)
target_compile_definitions(memory_e2e_test PRIVATE GREYD_PROGRAM="$<TARGET_FILE:greyd>")
add_dependencies(memory_e2e_test greyd)
