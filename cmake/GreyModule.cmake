# grey_module(<name> [DEPS <module>...] [LIBS <library>...] [TEST_DEPS ...] [TEST_LIBS ...]
#             [TEST_THREADS] [HOT <source>...])
#
# One folder, one library: every *.cc beside the CMakeLists.txt that calls this, except *_test.cc,
# becomes grey_<name>; the *_test.cc files become <name>_test, each gtest case a ctest case.
# DEPS are the only modules whose headers it may include (tools/lint_structure.py checks it).
# HOT are the files that every message passes (grey_hot_path).
function(grey_module name)
  cmake_parse_arguments(M "TEST_THREADS" "" "DEPS;LIBS;TEST_DEPS;TEST_LIBS;HOT" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
  set(tests ${sources})
  list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")
  list(TRANSFORM M_DEPS PREPEND grey_)
  list(TRANSFORM M_TEST_DEPS PREPEND grey_)

  if(sources)
    grey_hot_path(hot_unit sources ${M_HOT})
    grey_batch(grey_${name} sources)
    add_library(grey_${name} STATIC ${hot_unit} ${sources})
    target_link_libraries(grey_${name} PUBLIC grey_options ${M_DEPS} ${M_LIBS})
    grey_use_pch(grey_${name})
  else()
    add_library(grey_${name} INTERFACE)
    target_link_libraries(grey_${name} INTERFACE grey_options ${M_DEPS} ${M_LIBS})
  endif()
  if(tests)
    set(threads)
    if(M_TEST_THREADS)
      set(threads THREADS)
    endif()
    grey_test(${name}_test SOURCES ${tests} DEPS ${name} LIBS ${M_TEST_DEPS} ${M_TEST_LIBS}
      ${threads})
  endif()
endfunction()

# ctest counts in halves of a processor here: the property of a test that keeps one busy. Those that
# mostly wait for time-outs go without it, and run beside these (`slots` in the Makefile).
set(GREY_BUSY_TEST PROCESSORS 2)

# grey_test(<target> SOURCES ... [DEPS <module>...] [LIBS ...] [TIMEOUT seconds]
#           [THREADS | PROCESSES])
#
# THREADS: several threads run in it. PROCESSES: it starts Grey's programs. Those tests have the
# label "threads" or "processes", and the target threads_tests or processes_tests builds all of
# them: there is nothing in the others for ThreadSanitizer. Only Grey's programs read GREY_TRANSPORT;
# a test that makes its own event loops has a case for each transport that matters to it.
add_custom_target(threads_tests)
add_custom_target(processes_tests)
function(grey_test target)
  cmake_parse_arguments(T "THREADS;PROCESSES" "TIMEOUT" "SOURCES;DEPS;LIBS" ${ARGN})
  list(TRANSFORM T_DEPS PREPEND grey_)
  if(NOT T_TIMEOUT)
    set(T_TIMEOUT 120)
    # What moves gigabytes takes fifty times as long under TSan; processes that share counters, ten.
    if(GREY_SANITIZE MATCHES "thread" OR CMAKE_CXX_FLAGS MATCHES "coverage")
      set(T_TIMEOUT 360)
    endif()
  endif()
  grey_batch(${target} T_SOURCES)
  add_executable(${target} ${T_SOURCES})
  target_link_libraries(${target} PRIVATE grey_options ${T_DEPS} ${T_LIBS}
    GTest::gtest GTest::gmock GTest::gtest_main)
  target_compile_options(${target} PRIVATE ${GREY_TEST_FLAGS})
  target_precompile_headers(${target} REUSE_FROM grey_test_pch)
  set(label)
  if(T_THREADS)
    set(label LABELS threads)
    add_dependencies(threads_tests ${target})
  elseif(T_PROCESSES)
    set(label LABELS processes)
    add_dependencies(processes_tests ${target})
  endif()
  gtest_discover_tests(${target} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
    DISCOVERY_TIMEOUT 60 PROPERTIES TIMEOUT ${T_TIMEOUT} ${GREY_BUSY_TEST} ${label})
endfunction()

# grey_program(<target> SOURCES ... [DEPS <module>...] [COMPILED_IN <module>...] [LIBS ...])
#
# COMPILED_IN: modules whose sources are among SOURCES, built another way; they are not linked.
function(grey_program target)
  cmake_parse_arguments(P "" "" "SOURCES;DEPS;COMPILED_IN;LIBS" ${ARGN})
  list(TRANSFORM P_DEPS PREPEND grey_)
  grey_batch(${target} P_SOURCES)
  add_executable(${target} ${P_SOURCES})
  target_link_libraries(${target} PRIVATE grey_options ${P_DEPS} ${P_LIBS})
  grey_use_pch(${target})
endfunction()

include(GoogleTest)

# One precompiled header of the standard library for the whole tree.
add_library(grey_pch STATIC ${CMAKE_SOURCE_DIR}/cmake/pch.cc)
target_link_libraries(grey_pch PUBLIC grey_options)
target_precompile_headers(grey_pch PUBLIC ${CMAKE_SOURCE_DIR}/cmake/pch.h)
function(grey_use_pch target)
  target_precompile_headers(${target} REUSE_FROM grey_pch)
endfunction()

# Clang's has the checkout's path in it, as has the -include that CMake would add, and no checkout
# could use what another has compiled. So ccache hashes the header's expanded text in its place
# (CCACHE_PCH_EXTSUM). Less would not do: it learns in no other way that a header inside has changed.
if(GREY_CCACHE AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
  set(pch_text ${CMAKE_BINARY_DIR}/CMakeFiles/grey_pch.dir/cmake_pch.hxx.pch.sum)
  add_custom_command(OUTPUT ${pch_text} DEPFILE ${pch_text}.d
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++${CMAKE_CXX_STANDARD} -x c++-header -w -E -P -dD
      -MD -MT ${pch_text} -MF ${pch_text}.d -o ${pch_text} ${CMAKE_SOURCE_DIR}/cmake/pch.h)
  add_custom_target(grey_pch_text DEPENDS ${pch_text})
  add_dependencies(grey_pch grey_pch_text)
endif()

# Another for tests: GoogleTest's headers are a third of what compiling one takes.
add_library(grey_test_pch STATIC ${CMAKE_SOURCE_DIR}/cmake/pch.cc)
target_link_libraries(grey_test_pch PUBLIC grey_options GTest::gtest GTest::gmock)
target_compile_options(grey_test_pch PRIVATE ${GREY_TEST_FLAGS})
target_precompile_headers(grey_test_pch PUBLIC ${CMAKE_SOURCE_DIR}/cmake/pch.h
  <gtest/gtest.h> <gmock/gmock.h>)
