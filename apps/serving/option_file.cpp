#include "apps/serving/option_file.hpp"

#include "persistence/disk/setting_lines.hpp"
#include "transport/tls/private_file.hpp"

#include <algorithm>
#include <stdexcept>

namespace serving {

option_file::option_file(std::string path) : path_{std::move(path)} {
  constexpr size_t file_bytes_max = size_t{1} << 20;
  const auto file = caucus::saved_text::read(path_, file_bytes_max);
  if (!file)
    throw std::invalid_argument{"--config " + caucus::tls::shown_private_path(path_) + ": "
                                + file.reason().what};
  for (const auto& line : caucus::lines_with_content(*file)) {
    const auto parsed = caucus::parse_setting(line);
    if (!parsed)
      throw std::invalid_argument{path_ + ", " + parsed.reason().what};
    add(line.number, parsed->name, parsed->value);
  }
}

void option_file::add(size_t line, const std::string& name, std::string_view value) {
  if (value.empty())
    throw std::invalid_argument{place(line) + name + " has no value"};
  if (value.starts_with('~') || value.starts_with('$'))
    throw std::invalid_argument{place(line) + "'" + value.front()
                                + "' isn't expanded in this file"};
  if (value.ends_with(',') || value.ends_with(';'))
    throw std::invalid_argument{place(line) + "remove the '" + value.back() + "' at the end"};
  for (const auto& x : settings_)
    if (x.name == "--" + name)
      throw std::invalid_argument{place(line) + name + " is set in line " + std::to_string(x.line)
                                  + " already"};
  settings_.push_back({line, "--" + name, std::string{value}});
}

void option_file::apply(CLI::App& app) {
  std::erase_if(settings_, [&](const setting& x) {
    auto* option =
      x.name == "--config" || x.name == "--help" ? nullptr : app.get_option_no_throw(x.name);
    if (option == nullptr)
      throw std::invalid_argument{place(x.line) + "there is no option '" + x.name.substr(2) + "'"};
    if (option->count() > 0)
      return true;
    // CLI11 would take any text that begins with a digit for a count, and so for true.
    if (option->get_expected_min() == 0 && x.value.size() > 1
        && x.value.find_first_of("0123456789") == 0)
      throw std::invalid_argument{place(x.line) + x.name.substr(2) + " is true or false"};
    try {
      option->add_result(x.value)->run_callback();
    } catch (const CLI::Error& wrong) {
      throw std::invalid_argument{place(x.line) + wrong.what()};
    }
    return false;
  });
}

std::string option_file::locate(const std::string& problem) const {
  const auto begin = std::min(problem.find("--"), problem.size());
  const auto end = problem.find_first_not_of("-abcdefghijklmnopqrstuvwxyz", begin);
  const auto named = problem.substr(begin, end - begin);
  for (const auto& x : settings_)
    if (x.name == named)
      return place(x.line) + problem;
  return problem;
}

std::string option_file::place(size_t line) const {
  return path_ + ", line " + std::to_string(line) + ": ";
}

} // namespace serving
