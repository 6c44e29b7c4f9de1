grey_module(base LIBS PkgConfig::XXHASH ZLIB::ZLIB ${ISAL_LIBRARY} Threads::Threads TEST_THREADS)
add_subdirectory(testing)
