find_package(nlohmann_json REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS *.cpp client/*.cpp etcd/*.cpp server/*.cpp store/*.cpp watch/*.cpp)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cpp)
# A library, so that the tests can have its parts.
add_library(caucus_kv STATIC ${sources})
target_link_libraries(caucus_kv PUBLIC caucus_serving nlohmann_json::nlohmann_json PRIVATE caucus_warnings)
caucus_precompile(caucus_kv <caf/actor_system.hpp> <caf/actor_system_config.hpp> <caf/event_based_actor.hpp>
                  <caf/send.hpp> <caf/typed_event_based_actor.hpp> <nlohmann/json.hpp>)
include(find_grpc)
if(CAUCUS_HAS_GRPC)
  include(grpc/grpc.cmake)
endif()

add_executable(caucus-kv main.cpp)
target_compile_definitions(caucus-kv PRIVATE CAUCUS_VERSION="${CAUCUS_VERSION}")
target_link_libraries(caucus-kv PRIVATE caucus_kv caucus_warnings)
caucus_allocate_across_threads(caucus-kv)
install(TARGETS caucus-kv COMPONENT store)
install(FILES caucus-kv.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT store)
