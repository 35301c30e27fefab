# Adds the gRPC API to caucus_kv, so that it is compiled in one unit with the rest of the server.
set(generated_dir ${CMAKE_CURRENT_BINARY_DIR}/grpc)
file(MAKE_DIRECTORY ${generated_dir})
add_custom_command(
  OUTPUT ${generated_dir}/etcd.pb.cc ${generated_dir}/etcd.pb.h
  COMMAND ${CAUCUS_PROTOC} --cpp_out=${generated_dir} -I ${CMAKE_CURRENT_LIST_DIR} etcd.proto
  DEPENDS ${CMAKE_CURRENT_LIST_DIR}/etcd.proto ${CAUCUS_PROTOC})
add_library(caucus_kv_wire STATIC ${generated_dir}/etcd.pb.cc)
target_include_directories(caucus_kv_wire SYSTEM PUBLIC ${generated_dir})
target_link_libraries(caucus_kv_wire PUBLIC PkgConfig::CAUCUS_GRPC_LIBRARIES)

file(GLOB grpc_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.cpp)
target_sources(caucus_kv PRIVATE ${grpc_sources})
target_link_libraries(caucus_kv PUBLIC caucus_kv_wire)
target_compile_definitions(caucus_kv PRIVATE CAUCUS_KV_HAS_GRPC)
