grey_module(compare_run DEPS base compare_core load_core TEST_LIBS PkgConfig::LZ4 TEST_THREADS)
