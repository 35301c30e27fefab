find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)

# A library, since `caucus log` has the same commands.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cpp)
add_library(caucus_wal_tool STATIC ${sources})
caucus_unit(caucus_wal_tool all COLD)
target_link_libraries(caucus_wal_tool PUBLIC caucus::persistence CLI11::CLI11
                                      PRIVATE nlohmann_json::nlohmann_json caucus_warnings)

add_executable(caucus-wal main.cpp)
target_compile_definitions(caucus-wal PRIVATE CAUCUS_VERSION="${CAUCUS_VERSION}")
target_link_libraries(caucus-wal PRIVATE caucus_wal_tool caucus_warnings)
install(TARGETS caucus-wal COMPONENT tool)
