# The public headers are under include/; Boost and the standard library are all they need.
grey_module(client
  DEPS base flowcontrol breaker protocol transport transport_asio rpc cluster_ring client_names
  HOT client.cc client_impl.cc cluster_map.cc convert.cc flow.cc hedge_policy.cc operation_table.cc
    reply_meaning.cc request.cc window_book.cc
  LIBS Boost::headers OpenSSL::Crypto
  TEST_DEPS client_testing transport_sim TEST_THREADS)
target_include_directories(grey_client PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/include)
add_subdirectory(names)
add_subdirectory(testing)
add_subdirectory(cxx20)
