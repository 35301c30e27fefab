find_package(CLI11 REQUIRED)

# A copy of the rules of Raft, of the cluster, of messages and of tables, with known bugs to switch on. It defines all
# that the libraries' own units do, so the linker leaves those out.
set(planted_dir ${CMAKE_CURRENT_BINARY_DIR}/planted)
set(apply ${PROJECT_SOURCE_DIR}/apps/sim/plants/apply.py)
file(GLOB rules CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/actors/cluster/catalog/*.cpp
     ${PROJECT_SOURCE_DIR}/actors/cluster/health/*.cpp ${PROJECT_SOURCE_DIR}/actors/cluster/rules/*.cpp
     ${PROJECT_SOURCE_DIR}/actors/message_state/*.cpp ${PROJECT_SOURCE_DIR}/actors/tables/*.cpp ${PROJECT_SOURCE_DIR}/raft/*.cpp
     ${PROJECT_SOURCE_DIR}/actors/data/*.cpp ${PROJECT_SOURCE_DIR}/actors/workflows/*.cpp)
file(GLOB plants CONFIGURE_DEPENDS plants/*.patch)
list(TRANSFORM rules PREPEND ${planted_dir}/ OUTPUT_VARIABLE planted_rules)
list(TRANSFORM rules PREPEND ${PROJECT_SOURCE_DIR}/ OUTPUT_VARIABLE original_rules)
add_custom_command(
  OUTPUT ${planted_dir}/stamp
  BYPRODUCTS ${planted_rules} ${planted_dir}/sim_plants.hpp
  COMMAND ${Python3_EXECUTABLE} ${apply} --plants=${CMAKE_CURRENT_SOURCE_DIR}/plants ${PROJECT_SOURCE_DIR}
          ${planted_dir} ${rules}
  COMMAND ${CMAKE_COMMAND} -E touch ${planted_dir}/stamp
  DEPENDS ${original_rules} ${plants} ${apply}
  VERBATIM)
add_custom_target(cluster_sim_plants DEPENDS ${planted_dir}/stamp)

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_executable(cluster_sim ${sources} ${planted_rules})
caucus_unit(cluster_sim raft MATCHING "/planted/raft/")
caucus_unit(cluster_sim workflows MATCHING "/planted/actors/workflows/")
caucus_unit(cluster_sim rules MATCHING "/planted/")
caucus_unit(cluster_sim mistakes MATCHING "/(mistake_|(accident|call|data|shop)_scenario)")
caucus_unit(cluster_sim scenario)
add_dependencies(cluster_sim cluster_sim_plants)
target_include_directories(cluster_sim PRIVATE ${planted_dir} ${PROJECT_SOURCE_DIR})
target_link_libraries(cluster_sim PRIVATE caucus::testing CLI11::CLI11 caucus_warnings)

if(CAUCUS_SANITIZE)
  set(seeds 10)
else()
  set(seeds 100)
endif()
foreach(first 1 101)
  add_test(NAME "cluster sim: seeds from ${first}" COMMAND cluster_sim --first ${first} --seeds ${seeds})
  set_tests_properties("cluster sim: seeds from ${first}" PROPERTIES LABELS actors TIMEOUT 1200)
endforeach()
set_tests_properties("cluster sim: seeds from 101" PROPERTIES LABELS slow)
add_test(NAME "cluster sim: a trusting operator" COMMAND cluster_sim --operator --seeds ${seeds})
set_tests_properties("cluster sim: a trusting operator" PROPERTIES LABELS actors TIMEOUT 1200)
add_test(NAME "cluster sim: a trusting operator for 5000 seeds" COMMAND cluster_sim --operator --seeds 5000)
set_tests_properties("cluster sim: a trusting operator for 5000 seeds" PROPERTIES LABELS slow TIMEOUT 3600)
add_test(NAME "cluster sim: faulty programs" COMMAND cluster_sim --mistakes --seeds ${seeds})
set_tests_properties("cluster sim: faulty programs" PROPERTIES LABELS actors TIMEOUT 1200)
math(EXPR transfer_seeds "${seeds} / 10")
add_test(NAME "cluster sim: outside calls" COMMAND cluster_sim --calls --seeds ${transfer_seeds})
set_tests_properties("cluster sim: outside calls" PROPERTIES LABELS actors TIMEOUT 1200)
add_test(NAME "cluster sim: data" COMMAND cluster_sim --data --seeds ${transfer_seeds})
set_tests_properties("cluster sim: data" PROPERTIES LABELS actors TIMEOUT 1200)
add_test(NAME "cluster sim: workflows" COMMAND cluster_sim --shop --seeds ${transfer_seeds})
set_tests_properties("cluster sim: workflows" PROPERTIES LABELS actors TIMEOUT 1200)
add_test(NAME "cluster sim: transfers" COMMAND cluster_sim --accounts 200 --seeds ${transfer_seeds})
set_tests_properties("cluster sim: transfers" PROPERTIES LABELS actors TIMEOUT 1200)
add_test(NAME "cluster sim: transfers among 100000 accounts for 20 minutes"
         COMMAND cluster_sim --accounts 100000 --seconds 1200)
set_tests_properties("cluster sim: transfers among 100000 accounts for 20 minutes" PROPERTIES LABELS slow TIMEOUT 3600)
# Rare orders of accidents that the first seeds don't reach.
foreach(seed 3995 6863 10334 16808)
  add_test(NAME "cluster sim: seed ${seed}" COMMAND cluster_sim --first ${seed} --seeds 1)
  set_tests_properties("cluster sim: seed ${seed}" PROPERTIES LABELS actors TIMEOUT 1200)
endforeach()
foreach(seed 904 1013)
  add_test(NAME "cluster sim: operator's seed ${seed}" COMMAND cluster_sim --operator --first ${seed} --seeds 1)
  set_tests_properties("cluster sim: operator's seed ${seed}" PROPERTIES LABELS actors TIMEOUT 1200)
endforeach()
# Few seeds find these two, so the search begins with one that does. It goes on if a change moves that seed.
set(start_of_empty_founders_begin_again --first 180)
set(start_of_recovery_keeps_the_incarnation --first 81)
foreach(plant IN LISTS plants)
  get_filename_component(name ${plant} NAME_WE)
  set(scenario ${start_of_${name}})
  if(name MATCHES "^(cut|numbering|table)_")
    set(scenario --accounts 200)
  elseif(name MATCHES "^(clock|readiness|stop)_")
    set(scenario --operator)
  elseif(name MATCHES "^mistake_")
    set(scenario --mistakes)
  elseif(name MATCHES "^call_")
    set(scenario --calls)
  elseif(name MATCHES "^data_")
    set(scenario --data)
  elseif(name MATCHES "^workflow_")
    set(scenario --shop)
  endif()
  add_test(NAME "cluster sim: finds ${name}" COMMAND cluster_sim --plant ${name} --seeds 500 ${scenario})
  set_tests_properties("cluster sim: finds ${name}" PROPERTIES LABELS actors TIMEOUT 1200)
endforeach()
