# Generates the code for the messages of etcd's gRPC API, as the library caucus_kv_wire.
find_package(Protobuf REQUIRED)
set(generated_dir ${CMAKE_CURRENT_BINARY_DIR}/grpc)
file(MAKE_DIRECTORY ${generated_dir})
set(protos ${CMAKE_CURRENT_LIST_DIR}/etcd.proto ${CMAKE_CURRENT_LIST_DIR}/management.proto)
set(generated_sources ${generated_dir}/etcd.pb.cc ${generated_dir}/management.pb.cc)
add_custom_command(
  OUTPUT ${generated_sources} ${generated_dir}/etcd.pb.h ${generated_dir}/management.pb.h
  COMMAND protobuf::protoc --cpp_out=${generated_dir} -I ${CMAKE_CURRENT_LIST_DIR} ${protos}
  DEPENDS ${protos})
# The records in etcd's snapshots.
set(database_dir ${CMAKE_CURRENT_SOURCE_DIR}/etcd_snapshot)
add_custom_command(
  OUTPUT ${generated_dir}/database.pb.cc ${generated_dir}/database.pb.h
  COMMAND protobuf::protoc --cpp_out=${generated_dir} -I ${database_dir} ${database_dir}/database.proto
  DEPENDS ${database_dir}/database.proto)
add_library(caucus_kv_wire STATIC ${generated_sources} ${generated_dir}/database.pb.cc)
target_include_directories(caucus_kv_wire SYSTEM PUBLIC ${generated_dir})
target_link_libraries(caucus_kv_wire PUBLIC protobuf::libprotobuf)
