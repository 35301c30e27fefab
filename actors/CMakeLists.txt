find_package(Boost CONFIG REQUIRED COMPONENTS context)
find_package(CURL 7.87 REQUIRED)
find_package(spdlog REQUIRED)
find_package(nlohmann_json REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS */*.cpp */*/*.cpp)
add_library(caucus_actors STATIC ${sources})
include(admin/console/embed.cmake)
add_library(caucus::caucus ALIAS caucus_actors)
set_target_properties(caucus_actors PROPERTIES EXPORT_NAME caucus OUTPUT_NAME caucus)
target_compile_features(caucus_actors PUBLIC cxx_std_23)
target_include_directories(caucus_actors PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                                                $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>)
target_link_libraries(
  caucus_actors
  PUBLIC caucus_raft caucus_persistence caucus_transport caf::core caf::io
  PRIVATE Boost::context CURL::libcurl OpenSSL::Crypto spdlog::spdlog nlohmann_json::nlohmann_json
          $<BUILD_INTERFACE:caucus_warnings>)
# A large variable of a workflow must not jump over the guard of its stack.
target_compile_options(caucus_actors PUBLIC -fstack-clash-protection)
target_compile_definitions(caucus_actors PRIVATE CAUCUS_VERSION="${CAUCUS_VERSION}"
                                                 $<$<CONFIG:Debug>:CAUCUS_DEBUG_BUILD>)

# Of an inline function that several units have, the linker keeps the copy that it meets first. The optimized units come
# first in the archive for that reason.
# tests/cluster_sim plants bugs in a copy of this unit.
caucus_unit(caucus_actors outcomes
            MATCHING "^actors/(outcomes/|modules/timers/|group/(group_outcomes|machine_host_shards)|.*/actor_machine)")
caucus_unit(caucus_actors groups MATCHING "^actors/(workers|interfaces|peers|reports|shards|links|group|storage|skips)/")
caucus_unit(caucus_actors streams
            MATCHING "^actors/(records|messaging|data|modules/(collections|feed|indexes|mail|outside_calls))/")
caucus_unit(caucus_actors outside MATCHING "^actors/(outside|users)/")
caucus_unit(caucus_actors kinds MATCHING "^actors/named/(kind_(feed|import|search)|shard_requests)" COLD)
caucus_unit(caucus_actors named MATCHING "^actors/(named/|cluster/relay/)")
caucus_unit(caucus_actors machines MATCHING "^actors/(call/|modules/|replicated/machine/.*(machine|snapshot|draft))")
caucus_unit(caucus_actors calls
            MATCHING "^actors/(replicated/|clients/|cluster/(calls/|common/rpc_))")
caucus_unit(caucus_actors classes MATCHING "^actors/classes/")
caucus_unit(caucus_actors workflows MATCHING "^actors/workflows/")
caucus_unit(caucus_actors serve MATCHING "^actors/serve/" COLD)
caucus_unit(caucus_actors upgrades MATCHING "^actors/upgrades/" COLD)
caucus_unit(caucus_actors gateway MATCHING "^actors/(json|gateway)/")
caucus_unit(caucus_actors rules MATCHING "^actors/cluster/(catalog|health|rules)/")
caucus_unit(caucus_actors cluster MATCHING "^actors/cluster/" COLD)
caucus_unit(caucus_actors admin MATCHING "^actors/admin/|page_source" COLD)
caucus_unit(caucus_actors node COLD)
