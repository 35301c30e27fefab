find_package(spdlog REQUIRED)
find_package(nlohmann_json REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS */*.cpp)
add_library(caucus_actors STATIC ${sources})
include(admin/page/embed.cmake)
add_library(caucus::caucus ALIAS caucus_actors)
set_target_properties(caucus_actors PROPERTIES EXPORT_NAME caucus OUTPUT_NAME caucus)
target_compile_features(caucus_actors PUBLIC cxx_std_20)
target_include_directories(caucus_actors PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                                                $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>)
target_link_libraries(
  caucus_actors
  PUBLIC caucus_raft caucus_persistence caucus_transport caf::core caf::io
  PRIVATE spdlog::spdlog nlohmann_json::nlohmann_json $<BUILD_INTERFACE:caucus_warnings>)
set_source_files_properties(node/node_replicated.cpp PROPERTIES COMPILE_DEFINITIONS
                                                            $<$<CONFIG:Debug>:CAUCUS_DEBUG_BUILD>)
set_source_files_properties(admin/metrics_page.cpp admin/node_report.cpp
                            PROPERTIES COMPILE_DEFINITIONS CAUCUS_VERSION="${CAUCUS_VERSION}")
caucus_precompile(caucus_actors <caf/actor_system.hpp> <caf/actor_system_config.hpp> <caf/send.hpp>
                  <caf/typed_event_based_actor.hpp>)
