find_package(doctest REQUIRED)
include(doctest_cases)

# One program per folder under tests/unit; each of its cases is a test of its own for ctest.
function(caucus_unit_tests folder)
  cmake_parse_arguments(arg "" "" "LINK;LABELS;SOURCES;PRECOMPILE" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/unit/${folder}/*_test.cpp
       ${CMAKE_CURRENT_SOURCE_DIR}/unit/${folder}/*/*_test.cpp)
  list(APPEND sources ${arg_SOURCES})
  if(NOT sources)
    return()
  endif()
  set(target test_${folder})
  add_executable(${target} ${CMAKE_CURRENT_SOURCE_DIR}/support/main.cpp ${sources})
  target_include_directories(${target} PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(${target} PRIVATE doctest::doctest caucus_warnings ${arg_LINK})
  if(arg_PRECOMPILE)
    caucus_precompile(${target} ${arg_PRECOMPILE})
  endif()
  caucus_discover_cases(${target} ${folder} LABELS ${arg_LABELS})
endfunction()

caucus_alone(
  support/main.cpp
  unit/actors/node/many_groups_test.cpp unit/actors/links/peer_lines_test.cpp unit/actors/storage/snapshot_readings_test.cpp
  unit/actors/links/transport_hub_test.cpp
  unit/golden_interpreter/run_trace_test.cpp
  unit/membership/conf_change_test.cpp unit/membership/configuration_codec_test.cpp
  unit/persistence/snapshots/snapshot_catalog_test.cpp unit/persistence/snapshots/snapshot_crash_test.cpp
  unit/persistence/log/wal_collect_test.cpp unit/persistence/records/wal_format_test.cpp unit/persistence/log/wal_overlap_test.cpp
  unit/persistence/log/wal_prepare_test.cpp
  unit/raft/reads_test.cpp unit/raft/replication_test.cpp unit/raft/retire_test.cpp unit/raft/scenario_bounds_test.cpp
  unit/raft/snapshot_progress_test.cpp unit/raft/term_runs_test.cpp unit/raft/transfer_test.cpp
  unit/sim/sim_disk_test.cpp
  unit/transport/memory_network_test.cpp unit/transport/message_codec_test.cpp)

caucus_unit_tests(base LINK caucus::base LABELS pure)
caucus_unit_tests(membership LINK caucus::membership LABELS pure)
caucus_unit_tests(raft LINK caucus::raft LABELS pure SOURCES support/core_cluster.cpp
                   support/core_cluster_checks.cpp support/core_cluster_disks.cpp
                   support/core_cluster_reads.cpp support/core_cluster_snapshots.cpp)
caucus_unit_tests(persistence LINK caucus::persistence caucus_memory_disk LABELS pure SOURCES
                   unit/persistence/log/scripted_storage.cpp unit/persistence/log/scripted_storage_checks.cpp)
target_compile_definitions(test_persistence PRIVATE CAUCUS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
# What a fuzzer found worth keeping, and its samples; how to fuzz: the head of the target.
function(caucus_fuzz_replay name)
  cmake_parse_arguments(arg "" "" "LINK;SOURCES" ${ARGN})
  add_executable(fuzz_${name} fuzz/${name}_fuzz.cpp ${arg_SOURCES} fuzz/replay.cpp)
  target_include_directories(fuzz_${name} PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(fuzz_${name} PRIVATE ${arg_LINK} caucus_warnings)
  add_test(NAME "fuzz: ${name}" COMMAND fuzz_${name} ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/${name} 20000)
  set_tests_properties("fuzz: ${name}" PROPERTIES LABELS pure TIMEOUT 120)
endfunction()
caucus_fuzz_replay(wal LINK caucus::persistence caucus_memory_disk
                    SOURCES fuzz/wal_decoder_checks.cpp fuzz/wal_log_checks.cpp)
caucus_fuzz_replay(snapshot LINK caucus::persistence caucus_memory_disk)
caucus_fuzz_replay(wire LINK caucus::transport)
caucus_fuzz_replay(client LINK caucus::caucus)
add_executable(sample_log support/sample_log.cpp)
target_include_directories(sample_log PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(sample_log PRIVATE doctest::doctest caucus::persistence caucus_memory_disk caucus_warnings)
# Golden traces: a script each of what a cluster of cores is told and says (docs/testing.md).
file(GLOB golden_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/support/golden/*.cpp)
add_library(caucus_golden STATIC ${golden_sources})
target_include_directories(caucus_golden PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(caucus_golden PUBLIC caucus::raft PRIVATE caucus_warnings)
add_executable(test_golden golden/main.cpp)
target_link_libraries(test_golden PRIVATE caucus_golden caucus_warnings)
add_library(caucus_published STATIC golden/published_script.cpp ${CMAKE_SOURCE_DIR}/apps/datadriven/case_file.cpp)
target_link_libraries(caucus_published PUBLIC caucus_golden PRIVATE caucus_warnings)
add_executable(published_scripts golden/published_main.cpp)
target_link_libraries(published_scripts PRIVATE caucus_published caucus_warnings)
set(published ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/golden/published_test.py)
# Skipped where the data aren't, which are no part of the tree; the others run everywhere.
add_test(NAME "golden: published scripts" COMMAND ${published} PublishedScripts)
add_test(NAME "golden: counts" COMMAND ${published} WithoutData)
set_tests_properties(
  "golden: published scripts" "golden: counts" PROPERTIES LABELS pure TIMEOUT 60 SKIP_RETURN_CODE 77
  ENVIRONMENT "CAUCUS_BUILD_DIR=${CMAKE_BINARY_DIR};PYTHONDONTWRITEBYTECODE=1")
file(GLOB traces CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/golden/*.txt)
foreach(trace ${traces})
  get_filename_component(name ${trace} NAME_WE)
  add_test(NAME "golden: ${name}" COMMAND test_golden ${trace})
  set_tests_properties("golden: ${name}" PROPERTIES LABELS pure TIMEOUT 60)
endforeach()
caucus_unit_tests(golden_interpreter LINK caucus_published LABELS pure)
caucus_unit_tests(transport LINK caucus::transport LABELS io)
target_compile_definitions(test_transport PRIVATE CAUCUS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
if(CAUCUS_SANITIZE) # With -Og, g++ doesn't see that the operator new of msgpack's zone is malloc.
  set_source_files_properties(unit/transport/message_codec_test.cpp PROPERTIES COMPILE_OPTIONS
                              -Wno-mismatched-new-delete)
endif()
add_test(NAME "transport: all of TCP over TLS"
         COMMAND test_transport --test-suite=transport/tcp*,transport/client_lines)
set_tests_properties("transport: all of TCP over TLS" PROPERTIES LABELS io TIMEOUT 300 ENVIRONMENT CAUCUS_TEST_TLS=1)

# The simulator and the proof that its oracles see; its own core, so it links no other.
caucus_unit_tests(sim LINK caucus_sim LABELS pure SOURCES $<$<NOT:$<BOOL:${CAUCUS_SANITIZE}>>:${CMAKE_SOURCE_DIR}/apps/sim/blocks.cpp>)
add_test(NAME "sim: 1000 seeds of 5000 events" COMMAND caucus-sim --seeds 1000 --strict --json)
set_tests_properties("sim: 1000 seeds of 5000 events" PROPERTIES LABELS "pure;sim" TIMEOUT 240)
add_test(NAME "sim: 300 seeds on the production log" COMMAND caucus-sim --seeds 300 --storage wal --json)
set_tests_properties("sim: 300 seeds on the production log" PROPERTIES LABELS "pure;sim" TIMEOUT 240)
add_test(NAME "bench: the core alone replicates" COMMAND caucus-bench-core 100000)
set_tests_properties("bench: the core alone replicates" PROPERTIES LABELS pure TIMEOUT 60)

caucus_unit_tests(bench LINK caucus::base LABELS pure SOURCES ${CMAKE_SOURCE_DIR}/apps/bench/paired_rounds.cpp)

# tests/meta: the tree itself, its scripts and its package. Standard library unittest, one file a test.
function(caucus_meta_test name)
  cmake_parse_arguments(arg "" "TIMEOUT" "LABELS" ${ARGN})
  add_test(NAME "meta: ${name}" COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/meta/${name}_test.py)
  set_tests_properties(
    "meta: ${name}" PROPERTIES LABELS "meta;${arg_LABELS}" TIMEOUT "${arg_TIMEOUT}"
    ENVIRONMENT "CAUCUS_BUILD_DIR=${CMAKE_BINARY_DIR};CAUCUS_CXX=${CMAKE_CXX_COMPILER}")
endfunction()

caucus_meta_test(layers TIMEOUT 300)
caucus_meta_test(client_includes TIMEOUT 60)
caucus_meta_test(install TIMEOUT 900)
caucus_meta_test(compile_errors TIMEOUT 600)
caucus_meta_test(scripts TIMEOUT 60)
caucus_meta_test(sanitizers TIMEOUT 120)
caucus_meta_test(tidy TIMEOUT 60)
caucus_meta_test(raft_map TIMEOUT 60)
caucus_meta_test(hazards TIMEOUT 60)

# Whole nodes in one actor system: in virtual time, or with their real threads and sockets.
add_library(caucus_virtual_cluster STATIC support/virtual_cluster.cpp support/live_cluster.cpp)
target_link_libraries(caucus_virtual_cluster PUBLIC caucus::testing PRIVATE caucus_warnings)
caucus_unit_tests(actors LINK caucus_virtual_cluster LABELS actors SOURCES ${CMAKE_SOURCE_DIR}/apps/sim/history/checker.cpp PRECOMPILE <caf/actor_system.hpp>
                   <caf/actor_system_config.hpp> <caf/event_based_actor.hpp> <caf/scoped_actor.hpp> <caf/send.hpp>
                   <caf/typed_event_based_actor.hpp>)

caucus_unit_tests(cluster LINK caucus::testing LABELS actors)
add_test(NAME "cluster: 1000 groups for 30 minutes" COMMAND test_cluster --test-suite=cluster/churn)
set_tests_properties("cluster: 1000 groups for 30 minutes" PROPERTIES LABELS slow TIMEOUT 3600
                     ENVIRONMENT "CAUCUS_SEEDS=1;CAUCUS_GROUPS=1000;CAUCUS_SECONDS=1800")

# The tests that users write, and that what they write them with keeps its word.
caucus_unit_tests(examples LINK caucus::testing LABELS actors)
caucus_unit_tests(testing LINK caucus::testing LABELS actors)

# The counter's own parts; what it is as a whole, tests/e2e shows.
set(counter ${CMAKE_SOURCE_DIR}/apps/counter)
caucus_unit_tests(counter LINK caucus::testing LABELS apps SOURCES
                   ${counter}/count_payloads.cpp ${counter}/members_answer.cpp ${counter}/status_text.cpp)

# The parts of the operators' tool; tests/e2e/tool_test.py shows it as a whole.
caucus_unit_tests(caucus LINK caucus_tool LABELS apps)

# The key-value store's parts.
caucus_unit_tests(kv LINK caucus_kv caucus_virtual_cluster LABELS apps SOURCES
                   ${CMAKE_SOURCE_DIR}/apps/sim/history/checker.cpp PRECOMPILE <caf/actor_system.hpp>
                   <caf/typed_event_based_actor.hpp> <nlohmann/json.hpp>)
add_subdirectory(e2e)
