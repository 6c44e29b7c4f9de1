grey_module(transport_asio DEPS base transport LIBS Boost::headers
  TEST_DEPS base_testing TEST_THREADS)
