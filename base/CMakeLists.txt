grey_module(base LIBS PkgConfig::XXHASH ZLIB::ZLIB ${ISAL_LIBRARY} Threads::Threads)
add_subdirectory(testing)
