# Profile-guided optimisation (docs/adr/0038-profile-guided-build.md). `make pgo` builds one folder
# twice: programs that count what they do, into a file beside each object; then, from those counts,
# the real ones.
set(GREY_PROFILE "" CACHE STRING "generate or use (empty: no profile-guided optimisation)")
if(NOT GREY_PROFILE)
  return()
endif()
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  message(FATAL_ERROR "GREY_PROFILE needs g++")
endif()

if(GREY_PROFILE STREQUAL "generate")
  target_compile_options(grey_options INTERFACE -fprofile-generate)
  target_link_options(grey_options INTERFACE -fprofile-generate)
elseif(GREY_PROFILE STREQUAL "use")
  if(NOT EXISTS ${CMAKE_BINARY_DIR}/trained)
    message(FATAL_ERROR "${CMAKE_BINARY_DIR} has no profile: `make pgo` makes one")
  endif()
  target_compile_options(grey_options INTERFACE -fprofile-use
    -fprofile-correction        # threads lose some of one another's counts
    -fprofile-partial-training  # what did not run, such as a rebuild, is optimised as ever
    -Wno-missing-profile)       # tests and benchmarks have none
else()
  message(FATAL_ERROR "GREY_PROFILE is generate or use, not ${GREY_PROFILE}")
endif()

# No two trainings count the same: ccache would only fill up.
unset(CMAKE_CXX_COMPILER_LAUNCHER)
