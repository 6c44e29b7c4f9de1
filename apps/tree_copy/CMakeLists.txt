grey_module(tree_copy DEPS base protocol client LIBS OpenSSL::Crypto TEST_DEPS storage_testing)
