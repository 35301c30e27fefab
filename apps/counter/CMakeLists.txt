find_package(nlohmann_json REQUIRED)

# What a client is made of: CAF and the declaration of the group's messages, nothing else of Caucus.
set(client_sources
    answer_lines.cpp client_options.cpp client_system.cpp count_payloads.cpp counter_client.cpp
    group_commands.cpp members_answer.cpp node_links.cpp shell_command.cpp
    single_commands.cpp status_text.cpp watch_command.cpp)
add_executable(caucus-counter ${client_sources} backup_command.cpp command_line.cpp main.cpp serve_command.cpp)
target_link_libraries(caucus-counter PRIVATE caucus_serving nlohmann_json::nlohmann_json caucus_warnings)
caucus_unit(caucus-counter all COLD)
caucus_allocate_across_threads(caucus-counter)
install(TARGETS caucus-counter)
