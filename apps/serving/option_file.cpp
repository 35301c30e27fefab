#include "apps/serving/option_file.hpp"

#include "persistence/disk/saved_text.hpp"

#include <algorithm>
#include <stdexcept>

namespace serving {

namespace {

constexpr size_t file_bytes_max = size_t{1} << 20;

/// `Tick_MS` is `--tick-ms`.
std::string option_name(std::string_view text) {
  std::string name{text.starts_with("--") ? "" : "--"};
  for (const char x : text)
    name += x == '_' ? '-' : x >= 'A' && x <= 'Z' ? static_cast<char>(x - 'A' + 'a') : x;
  return name;
}

} // namespace

option_file::option_file(std::string path) : path_{std::move(path)} {
  const auto file = caucus::saved_text::read(path_, file_bytes_max);
  if (!file)
    throw std::invalid_argument{"--config " + path_ + ": " + file.reason().what};
  std::string_view rest = file->text();
  for (size_t line = 1; !rest.empty(); ++line) {
    const auto text = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), text.size() + 1));
    read_line(line, caucus::trimmed(text));
  }
}

void option_file::read_line(size_t line, std::string_view text) {
  if (caucus::says_nothing(text))
    return;
  const auto equals = text.find('=');
  if (equals == text.npos)
    throw std::invalid_argument{place(line) + "expected NAME = VALUE"};
  const auto name = option_name(caucus::trimmed(text.substr(0, equals)));
  const auto value = caucus::bare_value(text.substr(equals + 1));
  if (!value)
    throw std::invalid_argument{place(line) + value.reason().what};
  if (value->empty())
    throw std::invalid_argument{place(line) + name.substr(2) + " has no value"};
  if (value->starts_with('~') || value->starts_with('$'))
    throw std::invalid_argument{place(line) + "'" + value->front()
                                + "' isn't expanded in this file"};
  if (value->ends_with(',') || value->ends_with(';'))
    throw std::invalid_argument{place(line) + "remove the '" + value->back() + "' at the end"};
  for (const auto& x : settings_)
    if (x.name == name)
      throw std::invalid_argument{place(line) + name.substr(2) + " is set in line "
                                  + std::to_string(x.line) + " already"};
  settings_.push_back({line, name, std::string{*value}});
}

void option_file::apply(CLI::App& app) {
  std::erase_if(settings_, [&](const setting& x) {
    auto* option =
      x.name == "--config" || x.name == "--help" ? nullptr : app.get_option_no_throw(x.name);
    if (option == nullptr)
      throw std::invalid_argument{place(x.line) + "there is no option '" + x.name.substr(2) + "'"};
    if (option->count() > 0)
      return true;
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
