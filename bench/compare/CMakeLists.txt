# Grey beside its peers (`make compare`). How it is measured and what was found are modules like any
# other; the rest needs the peers' libraries, which nothing of the product may ever see.
add_subdirectory(core)
add_subdirectory(run)

option(GREY_COMPARE "Build the comparison with the peers (tools/install-deps.sh compare)" OFF)
if(NOT GREY_COMPARE)
  return()
endif()

# Not by pkg-config, which walks every path through Abseil's dependencies: a minute on a slow machine.
find_package(Protobuf REQUIRED)
find_package(gRPC CONFIG QUIET REQUIRED)

# Generated code keeps to nobody's warnings.
set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${generated})
add_library(compare_messages STATIC)
foreach(name etcd_rpc echo)
  set(files ${generated}/${name}.pb.cc ${generated}/${name}.grpc.pb.cc)
  add_custom_command(
    OUTPUT ${files} ${generated}/${name}.pb.h ${generated}/${name}.grpc.pb.h
    COMMAND protobuf::protoc --cpp_out=${generated} --grpc_out=${generated}
            --plugin=protoc-gen-grpc=$<TARGET_FILE:gRPC::grpc_cpp_plugin>
            -I ${CMAKE_CURRENT_SOURCE_DIR}/peers ${name}.proto
    DEPENDS peers/${name}.proto)
  target_sources(compare_messages PRIVATE ${files})
endforeach()
target_compile_options(compare_messages PRIVATE -w)
target_include_directories(compare_messages SYSTEM PUBLIC ${generated})
# Without its -pthread, under which the compiler refuses our precompiled header.
target_link_libraries(compare_messages INTERFACE $<LINK_ONLY:gRPC::grpc++>)

grey_program(compare_bare_server
  SOURCES servers/bare_server_main.cc servers/bare_server.cc servers/formats_leader.cc
          servers/group_log.cc servers/mesh.cc servers/quorum.cc servers/skeleton.cc ../bare_ring.cc
  DEPS base protocol storage cluster_register LIBS PkgConfig::URING)
grey_program(compare_rocksdb_server
  SOURCES servers/rocksdb_server_main.cc servers/bare_server.cc servers/formats_leader.cc
          servers/group_log.cc servers/quorum.cc servers/skeleton.cc ../bare_ring.cc
  DEPS base protocol storage storage_rocksdb cluster_register LIBS PkgConfig::URING node_allocator)
grey_program(compare_grey_server SOURCES servers/grey_server_main.cc
  DEPS base protocol rpc transport transport_select storage_memory cluster_ring cluster_node
  LIBS spdlog::spdlog node_allocator)
grey_program(compare_grpc_server SOURCES servers/grpc_server.cc LIBS compare_messages)

grey_program(grey-compare-client
  SOURCES client/main.cc client/async_load.cc client/blocking_load.cc
  DEPS base client compare_core compare_run LIBS nlohmann_json::nlohmann_json)

grey_program(grey-compare
  SOURCES main.cc environment.cc rows.cc systems.cc
          load/session_load.cc load/stream_load.cc
          peers/call_load.cc peers/etcd.cc peers/grey_calls.cc peers/grey_cluster.cc
          peers/grey_library.cc peers/grey_server.cc peers/grpc_echo.cc peers/grpc_load.cc
          peers/limits.cc peers/node_times.cc peers/processes.cc
          peers/redis.cc peers/transport_load.cc ../bare_ring.cc
  DEPS base breaker cluster_ring compare_core compare_run dev_cluster flags protocol rpc transport
       transport_select
  LIBS CLI11::CLI11 nlohmann_json::nlohmann_json PkgConfig::URING compare_messages)
add_dependencies(grey-compare greyd compare_bare_server compare_grey_server compare_grpc_server
  compare_rocksdb_server grey-compare-client lanes_bench overload_bench)

# Only when asked for by name: `make build` goes on without them.
set_target_properties(grey-compare compare_bare_server compare_grey_server compare_grpc_server
  compare_rocksdb_server compare_messages grey-compare-client PROPERTIES EXCLUDE_FROM_ALL ON)
