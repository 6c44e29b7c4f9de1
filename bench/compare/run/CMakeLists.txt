grey_module(compare_run DEPS base compare_core dev_cluster load_core
  TEST_LIBS PkgConfig::LZ4 TEST_THREADS)
