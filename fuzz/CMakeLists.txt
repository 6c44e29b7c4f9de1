# grey_fuzz_target(<name> [DEPS <module>...]): <name>.cc defines LLVMFuzzerTestOneInput.
#
# Every build makes <name>_replay, which runs the committed corpus (fuzz/corpus/<name>) once as a
# ctest case; the fuzz preset also makes the libFuzzer program <name>.
add_custom_target(fuzzers)  # all of the latter, and nothing else
function(grey_fuzz_target name)
  cmake_parse_arguments(F "" "" "DEPS;LIBS" ${ARGN})
  grey_program(${name}_replay SOURCES ${name}.cc replay_main.cc DEPS ${F_DEPS} LIBS ${F_LIBS})
  add_test(NAME FuzzReplay.${name}
    COMMAND ${name}_replay ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
  set_tests_properties(FuzzReplay.${name} PROPERTIES TIMEOUT 120 ${GREY_BUSY_TEST})
  if(GREY_FUZZ)
    grey_program(${name} SOURCES ${name}.cc DEPS ${F_DEPS} LIBS ${F_LIBS})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzzers ${name})
  endif()
endfunction()

grey_fuzz_target(frame_fuzz DEPS protocol)
grey_fuzz_target(envelope_fuzz DEPS protocol)
grey_fuzz_target(body_fuzz DEPS protocol cluster_ring cluster_register cluster_listing
  cluster_node)
grey_fuzz_target(record_fuzz DEPS storage storage_data_directory cluster_register cluster_store)
grey_fuzz_target(journal_fuzz DEPS base storage)
grey_fuzz_target(session_pair_fuzz DEPS protocol)
grey_fuzz_target(tamper_fuzz DEPS protocol)
grey_fuzz_target(session_fuzz DEPS protocol)
grey_fuzz_target(compression_fuzz DEPS protocol)
grey_fuzz_target(repair_fuzz DEPS cluster_repair)
grey_fuzz_target(config_fuzz DEPS cluster_config greyctl_core)
grey_fuzz_target(history_fuzz DEPS lincheck lincheck_formats lincheck_report)
