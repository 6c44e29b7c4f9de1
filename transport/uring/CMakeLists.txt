grey_module(transport_uring DEPS base transport LIBS PkgConfig::URING
  TEST_DEPS base_testing TEST_THREADS
  HOT buffer_ring.cc connection.cc gathered_send.cc loop.cc resource.cc ring.cc)
