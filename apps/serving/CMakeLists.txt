find_package(CLI11 REQUIRED)

# What programs that run a node share: their options, their signals.
add_library(caucus_serving STATIC client_port.cpp daemon.cpp option_file.cpp serve_line.cpp)
caucus_unit(caucus_serving all COLD)
target_link_libraries(caucus_serving PUBLIC caucus::caucus CLI11::CLI11 PRIVATE caucus_warnings)
target_include_directories(caucus_serving PUBLIC ${PROJECT_SOURCE_DIR})
