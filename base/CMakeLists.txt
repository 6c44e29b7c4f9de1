grey_module(base LIBS PkgConfig::XXHASH ZLIB::ZLIB ${ISAL_LIBRARY} Threads::Threads TEST_THREADS)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  # A library's code, and built as Debian's would be: optimised and not instrumented, in every build.
  target_sources(grey_base PRIVATE avx2/xxh3.cc)
  set_source_files_properties(avx2/xxh3.cc PROPERTIES
    COMPILE_OPTIONS "-mavx2;-O3;-fno-sanitize=all" SKIP_PRECOMPILE_HEADERS ON)
endif()
add_subdirectory(testing)
