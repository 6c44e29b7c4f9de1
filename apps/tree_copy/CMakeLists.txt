grey_module(tree_copy DEPS base client LIBS OpenSSL::Crypto TEST_DEPS storage_testing)
