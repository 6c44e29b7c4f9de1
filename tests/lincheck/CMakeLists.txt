# grey-lincheck as its users run it: every exit status, every format, the page in a browser.
find_package(Python3 3.9 REQUIRED COMPONENTS Interpreter)
add_test(NAME lincheck_e2e
  COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/lincheck_test.py)
set_tests_properties(lincheck_e2e PROPERTIES TIMEOUT 300 ${GREY_BUSY_TEST} ENVIRONMENT
  "GREY_LINCHECK_PROGRAM=$<TARGET_FILE:grey-lincheck>;GREY_SIM_PROGRAM=$<TARGET_FILE:grey-sim>")
