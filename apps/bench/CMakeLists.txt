find_package(nlohmann_json REQUIRED)
add_executable(
  caucus-bench main.cpp asked_ways.cpp bench_options.cpp child_process.cpp cluster.cpp failover.cpp free_ports.cpp
               group_speed.cpp interference.cpp io_ring.cpp large_speed.cpp load_client.cpp local_cluster.cpp
               log_producer.cpp log_under_load.cpp many_groups.cpp named_cluster.cpp named_groups.cpp
               node_main.cpp paced_client.cpp paired_rounds.cpp proc_usage.cpp queue_writer.cpp raw_log.cpp recovery.cpp
               remote_speed.cpp restart.cpp run_directory.cpp sized_machine.cpp throughput.cpp typed_speed.cpp wal_speed.cpp)
caucus_alone(group_speed.cpp interference.cpp large_speed.cpp named_cluster.cpp named_groups.cpp node_main.cpp
             remote_speed.cpp sized_machine.cpp typed_speed.cpp)
target_link_libraries(caucus-bench PRIVATE caucus::caucus nlohmann_json::nlohmann_json
                                           caucus_warnings)
caucus_allocate_across_threads(caucus-bench)
install(TARGETS caucus-bench RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})

# The pure core alone: no actors, so it builds in a moment.
add_executable(caucus-bench-core core/main.cpp)
target_link_libraries(caucus-bench-core PRIVATE caucus::raft caucus_warnings)

# Clients of any store with etcd's API over HTTP, for scripts/bench kv.
add_executable(caucus-bench-http http/main.cpp)
target_link_libraries(caucus-bench-http PRIVATE caucus::transport caucus_warnings)
