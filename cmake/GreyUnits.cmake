# Files that the compiler is given together (docs/adr/0037-batched-builds.md). Their private names
# must differ; tools/lint_structure.py checks it. Only g++ gets them so: clang, in the lint and in
# `make clang`, shows that each file compiles by itself.
option(GREY_BATCHES "Compile several files at a time (faster from nothing)" ON)

# Writes the file <unit>, which includes the sources. By their names from the root, so that it is the
# same to ccache in every checkout; those of CMake's UNITY_BUILD are not.
function(grey_write_unit unit)
  set(text)
  foreach(source ${ARGN})
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    string(APPEND text "#include \"${source}\"\n")
  endforeach()
  file(CONFIGURE OUTPUT ${unit} CONTENT "${text}")
  # A local may be named like a constant of another file; clang tells of those of its own. And g++
  # takes an included file for a header, whose classes must have no private types.
  set_source_files_properties(${unit} PROPERTIES
    COMPILE_OPTIONS "-Wno-shadow;-Wshadow=local;-Wno-subobject-linkage")
endfunction()

# grey_batch(<target> <list>)
#
# Replaces the sources in the variable <list> by batches of about equal size, each of one folder. Most
# of what a file costs is what its neighbours cost again: headers read, templates instantiated and
# optimised.
function(grey_batch target list)
  if(NOT GREY_BATCHES OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    return()
  endif()
  set(files_max 8)  # more would gain little, and a change of one file compiles them all
  set(folders)
  foreach(source ${${list}})
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(RELATIVE_PATH folder BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    string(MAKE_C_IDENTIFIER ${folder} folder)
    list(APPEND folders ${folder})
    list(APPEND in_${folder} ${source})
  endforeach()
  list(REMOVE_DUPLICATES folders)

  set(units)
  foreach(folder ${folders})
    list(LENGTH in_${folder} count)
    if(count EQUAL 1)
      list(APPEND units ${in_${folder}})
      continue()
    endif()
    math(EXPR batches "(${count} + ${files_max} - 1) / ${files_max}")
    foreach(number RANGE 1 ${batches})
      math(EXPR begin "${count} * (${number} - 1) / ${batches}")
      math(EXPR length "${count} * ${number} / ${batches} - ${begin}")
      list(SUBLIST in_${folder} ${begin} ${length} batch)
      set(unit ${CMAKE_CURRENT_BINARY_DIR}/${target}.batches/${folder}_${number}.cc)
      grey_write_unit(${unit} ${batch})
      list(APPEND units ${unit})
    endforeach()
  endforeach()
  set(${list} ${units} PARENT_SCOPE)
endfunction()

# grey_hot_path(<result> <list> <source>...)
#
# Takes the sources out of the variable <list>, and names their unit in <result>.
# The files of a module that every message passes are compiled as one, with much inlining: small
# files and functions are for readers, and should cost nothing. That gains what link-time
# optimisation does, which takes a minute for each program.
function(grey_hot_path result list)
  set(${result} "" PARENT_SCOPE)
  if(NOT ARGN OR GREY_SANITIZE OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    return()
  endif()
  set(unit ${CMAKE_CURRENT_BINARY_DIR}/hot_path.cc)
  grey_write_unit(${unit} ${ARGN})
  list(TRANSFORM ARGN PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE joined)
  list(REMOVE_ITEM ${list} ${joined})
  set(${list} ${${list}} PARENT_SCOPE)
  set(${result} ${unit} PARENT_SCOPE)
  # A precompiled header would bring its own limits, without a word.
  set_source_files_properties(${unit} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
  set_property(SOURCE ${unit} APPEND PROPERTY
    COMPILE_OPTIONS -finline-limit=600 --param=inline-unit-growth=200)
endfunction()
