grey_module(cluster_register DEPS base flowcontrol
  HOT acceptor.cc agreement.cc coordinator.cc coordinator_cut_off.cc coordinator_homes.cc
      coordinator_majority.cc coordinator_room.cc coordinator_timers.cc coordinator_turns.cc home.cc
      operation.cc operation_get.cc record_codec.cc)

# The same sources with bugs to plant, and the schedules that must then go wrong.
file(GLOB register_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
list(FILTER register_sources EXCLUDE REGEX "_test\\.cc$")
grey_test(cluster_register_mutant_test DEPS base flowcontrol SOURCES
  ${register_sources} mutant/mutant_test.cc)
target_compile_definitions(cluster_register_mutant_test PRIVATE GREY_PLANTED_BUGS)
# The definition is not in the shared precompiled header.
set_target_properties(cluster_register_mutant_test PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
