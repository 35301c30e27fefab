find_package(doctest REQUIRED)
include(doctest_cases)

# Only these tests compare durations with limits (`check_speed`). They are slow ones, and run alone.
function(caucus_judge_speed)
  set_tests_properties(${ARGN} PROPERTIES RUN_SERIAL TRUE)
  set_property(TEST ${ARGN} APPEND PROPERTY ENVIRONMENT CAUCUS_TEST_SPEED=1)
  set_property(TEST ${ARGN} APPEND PROPERTY LABELS slow speed)
endfunction()

add_library(caucus_doctest OBJECT support/main.cpp)
# scripts/lint checks the headers beside main.cpp with its flags.
target_include_directories(caucus_doctest PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/include)
target_link_libraries(caucus_doctest PUBLIC doctest::doctest PRIVATE caucus_warnings)

# One program per folder under tests/unit; each of its cases is a test of its own for ctest.
#   SOURCES  what the cases need besides
#   UNITS    a regular expression for each set of cases that is compiled apart from the rest: to keep a unit's memory
#            low, or because two files give one name to different things
function(caucus_unit_tests folder)
  cmake_parse_arguments(arg "" "" "LINK;LABELS;SOURCES;UNITS" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/unit/${folder}/*_test.cpp
       ${CMAKE_CURRENT_SOURCE_DIR}/unit/${folder}/*/*_test.cpp)
  set(target test_${folder})
  add_executable(${target} ${arg_SOURCES})
  if(arg_SOURCES) # First, so that the linker takes the optimized copy of an inline function.
    caucus_unit(${target} support)
  endif()
  target_sources(${target} PRIVATE ${sources})
  set(number 0)
  foreach(pattern IN LISTS arg_UNITS ITEMS .)
    math(EXPR number "${number} + 1")
    caucus_unit(${target} cases_${number} MATCHING ${pattern} UNOPTIMIZED)
  endforeach()
  target_include_directories(${target} PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(${target} PRIVATE caucus_doctest caucus_warnings ${arg_LINK})
  caucus_link_first(${target} ${arg_LINK})
  caucus_discover_cases(${target} ${folder} LABELS ${arg_LABELS})
endfunction()

caucus_unit_tests(base LINK caucus::base LABELS pure)
caucus_unit_tests(membership LINK caucus::membership LABELS pure UNITS conf_change_test configuration_codec_test)
caucus_unit_tests(raft LINK caucus::raft LABELS pure SOURCES support/core_cluster.cpp
                   support/core_cluster_checks.cpp support/core_cluster_disks.cpp
                   support/core_cluster_reads.cpp support/core_cluster_snapshots.cpp
                   UNITS "/(held_replies|partitions|random_cluster|sessions.*|term_runs)_test"
                         "/(lease|snapshot_progress)_test" "/(lost_state|proposals|replication)_test"
                         "/(election|scenario_bounds)_test" "/(pre_vote|transfer)_test" "/(newcomer|retire)_test"
                         "/(log_reads|membership_majority|membership_rules)_test")
caucus_unit_tests(persistence LINK caucus::persistence caucus_memory_disk LABELS pure SOURCES
                   unit/persistence/log/scripted_storage.cpp unit/persistence/log/scripted_storage_checks.cpp
                   UNITS "/(backup_file|compressed_command|descriptors|posix_directory|snapshot_[a-z]+)_test"
                         "/(damaged_groups|log_survey|lost_header|recycle_reader|storage_crash|superseded_damage)_test"
                         "/wal_(collect|collect_race|crash|overlap|prepare|recycle)_test" "/wal_removal_test")
target_compile_definitions(test_persistence PRIVATE CAUCUS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
# What a fuzzer found worth keeping, and its samples; how to fuzz: the head of the target.
function(caucus_fuzz_replay name)
  cmake_parse_arguments(arg "" "LABEL" "LINK;SOURCES" ${ARGN})
  add_executable(fuzz_${name} fuzz/${name}_fuzz.cpp ${arg_SOURCES} fuzz/replay.cpp)
  caucus_unit(fuzz_${name} all)
  target_include_directories(fuzz_${name} PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(fuzz_${name} PRIVATE ${arg_LINK} caucus_warnings)
  add_test(NAME "fuzz: ${name}" COMMAND fuzz_${name} ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/${name} 20000)
  set_tests_properties("fuzz: ${name}" PROPERTIES LABELS ${arg_LABEL} TIMEOUT 1200)
endfunction()
caucus_fuzz_replay(wal LABEL pure LINK caucus::persistence caucus_memory_disk
                    SOURCES fuzz/wal_decoder_checks.cpp fuzz/wal_log_checks.cpp)
caucus_fuzz_replay(snapshot LABEL pure LINK caucus::persistence caucus_memory_disk)
caucus_fuzz_replay(wire LABEL pure LINK caucus::transport)
caucus_fuzz_replay(client LABEL actors LINK caucus::caucus)
caucus_fuzz_replay(json LABEL actors LINK caucus::caucus)
caucus_fuzz_replay(token LABEL actors LINK caucus::caucus)
add_executable(sample_log support/sample_log.cpp)
caucus_unit(sample_log all UNOPTIMIZED)
target_include_directories(sample_log PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(sample_log PRIVATE doctest::doctest caucus::persistence caucus_memory_disk caucus_warnings)
# Golden traces: a script each of what a cluster of cores is told and says (docs/contributing/testing.md).
file(GLOB golden_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/support/golden/*.cpp)
add_library(caucus_golden STATIC ${golden_sources})
caucus_unit(caucus_golden all UNOPTIMIZED)
target_include_directories(caucus_golden PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(caucus_golden PUBLIC caucus::raft PRIVATE caucus_warnings)
add_executable(test_golden golden/main.cpp)
target_link_libraries(test_golden PRIVATE caucus_golden caucus_warnings)
add_library(caucus_published STATIC golden/published_script.cpp ${CMAKE_SOURCE_DIR}/apps/datadriven/case_file.cpp)
caucus_unit(caucus_published all UNOPTIMIZED)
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
caucus_unit_tests(golden_interpreter LINK caucus_published LABELS pure UNITS run_trace_test)
caucus_unit_tests(transport LINK caucus::transport LABELS io UNITS "message_codec_test|memory_network_test")
target_compile_definitions(test_transport PRIVATE CAUCUS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
if(CAUCUS_SANITIZE) # With -Og, g++ doesn't see that the operator new of msgpack's zone is malloc.
  target_compile_options(test_transport PRIVATE -Wno-mismatched-new-delete)
endif()
add_test(NAME "transport: all of TCP over TLS"
         COMMAND test_transport --test-suite=transport/tcp*,transport/client_lines)
set_tests_properties("transport: all of TCP over TLS" PROPERTIES LABELS io TIMEOUT 300 ENVIRONMENT CAUCUS_TEST_TLS=1)
add_test(NAME "transport: all of TCP over TLS in gRPC" # The hostile cases dial with a raw socket.
         COMMAND test_transport --test-suite=transport/tcp*,transport/client_lines --test-suite-exclude=*hostile)
set_tests_properties("transport: all of TCP over TLS in gRPC" PROPERTIES LABELS io TIMEOUT 300
                     ENVIRONMENT "CAUCUS_TEST_TLS=1;CAUCUS_TEST_GRPC=1")

# The simulator and the proof that its oracles see; its own core, so it links no other.
# Under the sanitizers it takes too long for CI, so it lacks the label `pure` there. `scripts/check asan` runs it.
set(sim_labels sim)
set(sim_allocator) # The sanitizers replace the allocator themselves.
if(NOT CAUCUS_SANITIZE)
  list(APPEND sim_labels pure)
  set(sim_allocator ${CMAKE_SOURCE_DIR}/apps/sim/blocks.cpp)
endif()
caucus_unit_tests(sim LINK caucus_sim LABELS ${sim_labels} UNITS sim_disk_test)
target_sources(test_sim PRIVATE ${sim_allocator})
add_test(NAME "sim: 1000 seeds of 5000 events" COMMAND caucus-sim --seeds 1000 --strict --json)
set_tests_properties("sim: 1000 seeds of 5000 events" PROPERTIES LABELS "${sim_labels}" TIMEOUT 1200)
add_test(NAME "sim: 300 seeds on the production log" COMMAND caucus-sim --seeds 300 --storage wal --json)
set_tests_properties("sim: 300 seeds on the production log" PROPERTIES LABELS "${sim_labels}" TIMEOUT 1200)
add_test(NAME "bench: the core alone replicates" COMMAND caucus-bench-core 100000)
set_tests_properties("bench: the core alone replicates" PROPERTIES LABELS pure TIMEOUT 60)

caucus_unit_tests(bench LINK caucus::base LABELS pure SOURCES ${CMAKE_SOURCE_DIR}/apps/bench/harness/paired_rounds.cpp)

# What the tests with the labels `pure` and `io` run.
add_custom_target(tests_without_caf)
add_dependencies(tests_without_caf test_base test_membership test_raft test_persistence test_golden_interpreter
                 test_transport test_bench test_golden published_scripts fuzz_wal fuzz_snapshot fuzz_wire
                 caucus-bench-core)
if(NOT CAUCUS_SANITIZE)
  add_dependencies(tests_without_caf test_sim caucus-sim)
endif()

# tests/meta: the tree itself, its scripts and its package. Standard library unittest, one file a test.
function(caucus_meta_test name)
  cmake_parse_arguments(arg "" "TIMEOUT" "LABELS" ${ARGN})
  add_test(NAME "meta: ${name}" COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/meta/${name}_test.py)
  set_tests_properties(
    "meta: ${name}" PROPERTIES LABELS "meta;${arg_LABELS}" TIMEOUT "${arg_TIMEOUT}"
    ENVIRONMENT "CAUCUS_BUILD_DIR=${CMAKE_BINARY_DIR};CAUCUS_CXX=${CMAKE_CXX_COMPILER};CAUCUS_CAF=${CAF_INCLUDE_DIR}")
endfunction()

caucus_meta_test(layers TIMEOUT 300)
caucus_meta_test(install TIMEOUT 900)
set_tests_properties("meta: install" PROPERTIES FIXTURES_REQUIRED installed) # Two installations can't run at once.
caucus_meta_test(compile_errors TIMEOUT 600)
caucus_meta_test(scripts TIMEOUT 60)
caucus_meta_test(changed_tests TIMEOUT 60)
caucus_meta_test(sanitizers TIMEOUT 120)
caucus_meta_test(tidy TIMEOUT 60)
caucus_meta_test(raft_map TIMEOUT 60)
caucus_meta_test(hazards TIMEOUT 60)

# Whole nodes in one actor system: in virtual time, or with their real threads and sockets.
add_library(caucus_virtual_cluster STATIC support/virtual_cluster.cpp support/live_cluster.cpp)
caucus_unit(caucus_virtual_cluster all)
target_link_libraries(caucus_virtual_cluster PUBLIC caucus::testing PRIVATE caucus_warnings)
caucus_unit_tests(actors LINK caucus_virtual_cluster LABELS actors SOURCES ${CMAKE_SOURCE_DIR}/apps/sim/history/checker.cpp
                   UNITS "/(replicated|clients)/" "/(admin|interfaces|peers|reports|routing|links|storage|workers)/")
add_test(NAME "actors: speed of pages, and beside handlers that hang"
         COMMAND test_actors --source-file=*metrics_test.cpp,*node_report_test.cpp,*node_stop_test.cpp)
caucus_judge_speed("actors: speed of pages, and beside handlers that hang")

caucus_unit_tests(cluster LINK caucus::testing LABELS actors)
add_test(NAME "cluster: 1000 groups for 30 minutes" COMMAND test_cluster --test-suite=cluster/churn)
set_tests_properties("cluster: 1000 groups for 30 minutes" PROPERTIES LABELS slow TIMEOUT 3600
                     ENVIRONMENT "CAUCUS_SEEDS=1;CAUCUS_GROUPS=1000;CAUCUS_SECONDS=1800")

add_test(NAME "cluster: speed of a round of balancing" COMMAND test_cluster "--test-case=one round over*")
caucus_judge_speed("cluster: speed of a round of balancing")

caucus_unit_tests(named LINK caucus::testing LABELS actors UNITS recovery_test)
target_compile_definitions(test_named PRIVATE CAUCUS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
caucus_unit_tests(gateway LINK caucus_virtual_cluster LABELS actors UNITS "json_test|remote_subscription_test")

caucus_unit_tests(classes LINK caucus::testing LABELS actors UNITS "(both_forms|callers|publish|threads)_test")

caucus_unit_tests(data LINK caucus::testing LABELS actors UNITS callers_test)
caucus_unit_tests(workflows LINK caucus::testing LABELS actors UNITS steps_test)
caucus_unit_tests(outcomes LINK caucus::testing LABELS actors)

caucus_unit_tests(outside LINK caucus::testing LABELS actors UNITS rules_test)

caucus_unit_tests(upgrades LINK caucus::testing LABELS actors)
target_compile_definitions(test_upgrades PRIVATE CAUCUS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

caucus_unit_tests(containment LINK caucus::testing LABELS actors UNITS "faulty_programs_test|determinism_test" types_test)
target_compile_definitions(test_containment PRIVATE CAUCUS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

add_subdirectory(cluster_sim)

# The tests that users write, and that what they write them with keeps its word.
caucus_unit_tests(examples LINK caucus::testing LABELS actors)
caucus_unit_tests(testing LINK caucus::testing LABELS actors)

# The counter's own parts; what it is as a whole, tests/e2e shows.
caucus_unit_tests(counter LINK caucus::testing LABELS apps SOURCES
                  ${CMAKE_SOURCE_DIR}/apps/counter/operators/status_text.cpp)

# The parts of the operators' tool; tests/e2e/tool_test.py shows it as a whole.
caucus_unit_tests(caucus LINK caucus_tool LABELS apps)

# The key-value store's parts.
caucus_unit_tests(kv LINK caucus_kv caucus_virtual_cluster LABELS apps SOURCES
                   ${CMAKE_SOURCE_DIR}/apps/sim/history/checker.cpp)
caucus_fuzz_replay(etcd_snapshot LABEL apps LINK caucus_kv)
add_subdirectory(e2e)
add_subdirectory(recorded)
add_subdirectory(manual)
