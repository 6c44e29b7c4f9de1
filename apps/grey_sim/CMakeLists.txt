grey_program(grey-sim SOURCES main.cc totals.cc DEPS base flags progress_line sim
  sim_full_stack lincheck_formats LIBS CLI11::CLI11 nlohmann_json::nlohmann_json fast_allocator)

# Runs that once found a fault and are not among the first seeds, which the simulators' own tests run.
# A later change may have given the seed another story; then it costs a second and says nothing.
foreach(found
    "hostile 3011"  # a thawed connection set timers for the past, for ever
    "wide 34851"    # into a nearly full window went ever smaller pieces, byte by byte
    "wide 67139")   # a damaged length holds a connection up for as long as a frame may take
  separate_arguments(found)
  list(GET found 0 profile)
  list(GET found 1 seed)
  add_test(NAME Found.${profile}.${seed}
           COMMAND grey-sim --stack full --profile ${profile} --seed ${seed})
  set_tests_properties(Found.${profile}.${seed} PROPERTIES TIMEOUT 120 ${GREY_BUSY_TEST})
endforeach()
