# Grey as others get it: installed somewhere, then used by programs that know nothing of this tree.
find_package(Python3 3.9 REQUIRED COMPONENTS Interpreter)
add_test(NAME package.installed
  COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/package_test.py)
# Where doxygen is installed (make docs): every public member is documented.
find_program(DOXYGEN doxygen)
if(DOXYGEN)
  file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/docs)
  add_test(NAME package.reference
    COMMAND ${CMAKE_COMMAND} -E env GREY_DOCS=${CMAKE_BINARY_DIR}/docs
      ${DOXYGEN} ${CMAKE_SOURCE_DIR}/docs/Doxyfile
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
endif()
set_tests_properties(package.installed PROPERTIES TIMEOUT 600 ${GREY_BUSY_TEST}
  ENVIRONMENT "GREY_SOURCE=${CMAKE_SOURCE_DIR};GREY_BUILD=${CMAKE_BINARY_DIR};CXX=${CMAKE_CXX_COMPILER};CMAKE=${CMAKE_COMMAND};GREY_SANITIZE=${GREY_SANITIZE}")
