find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)

# A copy of the core and of what stores with known bugs to switch on (plants/apply.py), compiled fast in every preset.
set(planted_dir ${CMAKE_CURRENT_BINARY_DIR}/planted)
file(GLOB plant_inputs CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
     ${PROJECT_SOURCE_DIR}/membership/*.[ch]pp ${PROJECT_SOURCE_DIR}/raft/*.[ch]pp
     ${PROJECT_SOURCE_DIR}/persistence/*/*.[ch]pp)
# What of the shell's storage has no actor in it.
foreach(name interfaces/machine_image node/startup/group_beginning storage/incoming_snapshot
             storage/snapshot_store storage/spilling_sink)
  list(APPEND shell_storage actors/${name}.hpp actors/${name}.cpp)
endforeach()
list(APPEND plant_inputs ${shell_storage})
file(GLOB plants CONFIGURE_DEPENDS plants/*.patch)
list(TRANSFORM plant_inputs PREPEND ${planted_dir}/ OUTPUT_VARIABLE plant_outputs)
list(TRANSFORM plant_inputs PREPEND ${PROJECT_SOURCE_DIR}/)
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_custom_command(
  OUTPUT ${planted_dir}/stamp
  BYPRODUCTS ${plant_outputs} ${planted_dir}/sim_plants.hpp
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/plants/apply.py ${PROJECT_SOURCE_DIR}
          ${planted_dir} membership raft persistence ${shell_storage}
  COMMAND ${CMAKE_COMMAND} -E touch ${planted_dir}/stamp
  DEPENDS ${plant_inputs} ${plants} plants/apply.py
  VERBATIM)
add_custom_target(caucus_sim_plants DEPENDS ${planted_dir}/stamp)

file(GLOB base_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/base/*.cpp)
file(GLOB sim_sources CONFIGURE_DEPENDS *.cpp ${PROJECT_SOURCE_DIR}/testing/disk/*.cpp oracles/*.cpp history/*.cpp)
list(FILTER sim_sources EXCLUDE REGEX "/(main|blocks)\\.cpp$")
list(FILTER plant_outputs INCLUDE REGEX "\\.cpp$")
list(FILTER plant_outputs EXCLUDE REGEX "/persistence/database/")

add_library(caucus_sim STATIC ${base_sources} ${plant_outputs} ${sim_sources})
caucus_unit(caucus_sim storage MATCHING "/planted/(persistence|actors)/|^testing/|wal_storage_snapshots")
caucus_unit(caucus_sim core MATCHING "/planted/|^base/")
caucus_unit(caucus_sim simulator)
add_dependencies(caucus_sim caucus_sim_plants)
target_include_directories(caucus_sim PUBLIC ${planted_dir} ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/include)
# -O3 simulates some per cent more events a second than -O2, which is worth its compile time only in long searches.
if(NOT CAUCUS_SANITIZE)
  target_compile_options(caucus_sim PRIVATE $<IF:$<CONFIG:Release>,-O3,-O2>)
endif()
# Its time goes to thousands of small functions of many files: inlined across those, it takes some per cent less.
# clang++ needs its own llvm-ar for that.
include(CheckIPOSupported)
check_ipo_supported(RESULT has_ipo OUTPUT why_not LANGUAGES CXX)
set_target_properties(caucus_sim PROPERTIES INTERPROCEDURAL_OPTIMIZATION_RELEASE ${has_ipo})
target_compile_definitions(caucus_sim PRIVATE CAUCUS_SIM_VERSION="${PROJECT_VERSION}")
target_link_libraries(caucus_sim PUBLIC nlohmann_json::nlohmann_json PRIVATE CLI11::CLI11 caucus_lz4 caucus_warnings)

add_executable(caucus-sim main.cpp)
if(NOT CAUCUS_SANITIZE) # Which watches the library's allocator.
  target_sources(caucus-sim PRIVATE blocks.cpp)
endif()
set_target_properties(caucus-sim PROPERTIES INTERPROCEDURAL_OPTIMIZATION_RELEASE ${has_ipo})
target_link_libraries(caucus-sim PRIVATE caucus_sim caucus_warnings)
