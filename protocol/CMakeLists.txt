grey_module(protocol DEPS base flowcontrol LIBS OpenSSL::Crypto PkgConfig::LZ4
  TEST_LIBS nlohmann_json::nlohmann_json
  HOT data_fields.cc data_messages.cc
      frame_reader.cc frame_writer.cc messages.cc outgoing.cc payload_opener.cc session.cc
      session_receive.cc session_send.cc usual_envelope.cc wire.cc)

# A binary of its own: it replaces the global allocator to count.
grey_test(protocol_allocation_test SOURCES testing/allocation_test.cc DEPS protocol base_testing)

# Writes tests/vectors/protocol_vectors.json.
grey_program(make_protocol_vectors SOURCES testing/make_vectors.cc DEPS protocol
  LIBS nlohmann_json::nlohmann_json)
