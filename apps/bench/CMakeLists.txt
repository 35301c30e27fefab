find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)
file(GLOB sources CONFIGURE_DEPENDS *.cpp actors/*.cpp groups/*.cpp harness/*.cpp log/*.cpp node/*.cpp)
add_executable(caucus-bench ${sources})
caucus_unit(caucus-bench all)
target_link_libraries(caucus-bench PRIVATE caucus::caucus CLI11::CLI11 nlohmann_json::nlohmann_json caucus_warnings)
caucus_allocate_across_threads(caucus-bench)
install(TARGETS caucus-bench RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})

# The pure core alone: no actors, so it builds in a moment.
add_executable(caucus-bench-core core/main.cpp)
target_link_libraries(caucus-bench-core PRIVATE caucus::raft caucus_warnings)

if(NOT CAUCUS_TESTS) # It isn't installed, and scripts/bench asks for what it needs.
  set_target_properties(caucus-bench-core PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
