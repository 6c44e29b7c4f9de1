add_subdirectory(core)
add_subdirectory(network)
add_subdirectory(fault_layer)
grey_program(grey-torture SOURCES main.cc run.cc rig.cc nemesis.cc workload.cc referee.cc
    final_reads.cc report.cc
  DEPS base client cluster_ring dev_cluster flags lincheck lincheck_formats protocol recorded_client
    torture_core torture_network
  LIBS CLI11::CLI11 nlohmann_json::nlohmann_json)
target_compile_definitions(grey-torture PRIVATE FAULT_LAYER="$<TARGET_FILE:grey_fault_layer>")
add_dependencies(grey-torture grey_fault_layer greyd)

grey_test(torture_referee_test SOURCES referee_test.cc referee.cc
  DEPS base lincheck lincheck_formats torture_core THREADS)

# Only what works everywhere: with root or without, and whatever the kernel lacks.
set(faults kill,isolation,failed_sync,stalled_sync,clock_jump)
if(GREY_SANITIZE)  # wants to be in a process before anything else, such as the fault layer
  set(faults kill,isolation)
endif()
add_test(NAME torture COMMAND grey-torture --seed 1 --rounds 1 --fault-seconds 2 --faults ${faults})
set_tests_properties(torture PROPERTIES TIMEOUT 300 ${GREY_BUSY_TEST} LABELS processes
  WORKING_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
add_dependencies(processes_tests grey-torture)
