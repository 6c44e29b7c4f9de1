grey_module(base_testing TEST_LIBS Boost::headers)
