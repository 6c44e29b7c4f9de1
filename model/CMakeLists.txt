# Each line of checks.txt is a test: the model is searched by Spin to the end, or, with a rule broken,
# until it ends in an error. Nothing here is compiled into the product.
add_custom_target(model_tests) # nothing to build for `make test LABEL=model`
if(GREY_SANITIZE)
  return() # a sanitizer finds nothing here
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS checks.txt)
file(STRINGS checks.txt checks REGEX "^[a-z]")
foreach(check IN LISTS checks)
  string(REGEX MATCHALL "[^ ]+" words "${check}")
  list(GET words 0 name)
  list(GET words 3 size)
  if(NOT size STREQUAL large)
    add_test(NAME model.${name}
      COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/check.py ${name})
    set_tests_properties(model.${name} PROPERTIES TIMEOUT 300 ${GREY_BUSY_TEST} LABELS model)
  endif()
endforeach()
add_test(NAME model.a_counterexample_is_told
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/check.py --story home.overtaken_on_old_base)
set_tests_properties(model.a_counterexample_is_told PROPERTIES TIMEOUT 300 ${GREY_BUSY_TEST} LABELS model
  PASS_REGULAR_EXPRESSION "client 2 is told: never applied")
