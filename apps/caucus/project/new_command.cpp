#include "apps/caucus/project/new_command.hpp"

#include "apps/caucus/project/project_files.hpp"

#include <filesystem>
#include <fstream>
#include <iostream>
#include <set>

namespace caucus_tool {

namespace {

constexpr size_t project_name_bytes_max = 64;

constexpr std::string_view project_instructions =
  R"(Created the project @NAME@. To build, test and run it:

  cd @NAME@
  cmake -B build && cmake --build build -j 2
  build/@NAME@_test
  build/@NAME@ --listen=127.0.0.1:7101 &
  curl --json '{"amount": 5}' 127.0.0.1:7101/v1/actors/counter/visits/add
)";

std::string with_project_name(std::string_view pattern, const std::string& name) {
  std::string text{pattern};
  for (size_t at = 0; (at = text.find(name_placeholder, at)) != std::string::npos;)
    text.replace(at, name_placeholder.size(), name);
  return text;
}

void check_project_name(const std::string& name) {
  const auto is_letter = [](char x) { return x >= 'a' && x <= 'z'; };
  const auto is_allowed = [&](char x) {
    return is_letter(x) || (x >= '0' && x <= '9') || x == '_' || x == '-';
  };
  if (name.empty() || name.size() > project_name_bytes_max || !is_letter(name.front())
      || !std::ranges::all_of(name, is_allowed))
    throw failure{2, "a project's name begins with a letter, and has at most "
                       + std::to_string(project_name_bytes_max)
                       + " lower-case letters, digits, '_' and '-'"};
  const std::set<std::string> taken{"all",        "caucus",        "clean",   "depend",
                                    "edit_cache", "help",          "install", "package",
                                    "preinstall", "rebuild_cache", "test"};
  if (taken.contains(name))
    throw failure{2,
                  "the name '" + name + "' has another meaning in CMake; choose a different one"};
}

int create_project(const std::string& name) {
  check_project_name(name);
  std::error_code problem;
  if (!std::filesystem::create_directory(name, problem))
    throw failure{1, "the folder " + name + " can't be created: "
                       + (problem ? problem.message() : "it exists already")};
  for (const auto& file : project_files) {
    const auto path = name + "/" + with_project_name(file.path, name);
    std::ofstream out{path};
    out << with_project_name(file.text, name);
    out.close();
    if (!out) {
      const auto cause = std::generic_category().message(errno);
      std::filesystem::remove_all(name, problem);
      throw failure{1, std::string{path}.append(" can't be written: ").append(cause)};
    }
  }
  std::cout << with_project_name(project_instructions, name);
  return 0;
}

} // namespace

void add_new_command(CLI::App& app, command& selected) {
  const auto name = std::make_shared<std::string>();
  auto* subcommand =
    app.add_subcommand("new", "create a project with an actor, its test and a CMakeLists.txt");
  subcommand->add_option("NAME", *name, "of the new folder, and of the program")->required();
  subcommand->callback([&selected, name] { selected = [name] { return create_project(*name); }; });
}

} // namespace caucus_tool
