# The same code with the planted bugs switched in, and the program that hunts them. The tests look for
# a sample; `grey-mutants` alone for all.
file(GLOB mutant_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc
  ${CMAKE_SOURCE_DIR}/sim/*.cc ${CMAKE_SOURCE_DIR}/sim/mutant/*.cc
  ${CMAKE_SOURCE_DIR}/cluster/register/*.cc ${CMAKE_SOURCE_DIR}/cluster/listing/*.cc
  ${CMAKE_SOURCE_DIR}/cluster/repair/*.cc ${CMAKE_SOURCE_DIR}/cluster/store/*.cc
  ${CMAKE_SOURCE_DIR}/cluster/node/range_comparison.cc
  ${CMAKE_SOURCE_DIR}/cluster/node/range_purges.cc)
list(FILTER mutant_sources EXCLUDE REGEX "_test\\.cc$")
grey_program(grey-mutants SOURCES ${mutant_sources}
  DEPS flags base protocol transport transport_sim storage storage_memory cluster_ring lincheck
  COMPILED_IN sim cluster_register
  LIBS nlohmann_json::nlohmann_json fast_allocator)
target_compile_definitions(grey-mutants PRIVATE GREY_PLANTED_BUGS)
foreach(bug read_without_identity_round accept_ignores_promise promise_not_persisted
            in_doubt_by_last_attempt local_clock_hides_value repair_learns_unchosen
            purge_without_convergence purge_by_majority votes_while_recovering
            faulty_copy_passed_over remains_passed_over
            overtaken_by_unchosen overtaken_by_earlier unread_key_has_name)
  add_test(NAME Planted.${bug} COMMAND grey-mutants --bug ${bug} --seeds 500)
  set_tests_properties(Planted.${bug} PROPERTIES TIMEOUT 600 ${GREY_BUSY_TEST})
endforeach()
