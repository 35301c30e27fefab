#include "apps/wal/opened_log.hpp"
#include "base/secret_text.hpp"
#include "persistence/log/last_segment.hpp"

#include <array>
#include <cstdio>
#include <iostream>

namespace caucus::wal_tool {

using namespace persistence;

std::unique_ptr<directory> open_to_read(const std::string& path) {
  auto opened = open_posix_directory_to_read(path);
  if (!opened) {
    std::cerr << "caucus log: " << without_secrets(opened.reason().what) << '\n';
    return nullptr;
  }
  auto names = (*opened)->list();
  if (!names) {
    std::cerr << "caucus log: " << names.reason().what << '\n';
    return nullptr;
  }
  for (const auto& name : *names)
    if (parse_segment_name(name) || name == last_segment_file)
      return *std::move(opened);
  std::cerr << "caucus log: there is no log in " << path << "; name the node's data directory\n";
  return nullptr;
}

result<recovered_log> recover(directory& dir, const std::shared_ptr<log_index>& index) {
  auto catalog = segment_catalog::read(dir, identity_of(dir));
  if (!catalog)
    return std::move(catalog).reason();
  return recover_log(dir, {}, *catalog, index);
}

bool is_named(const group_descriptor& group, const std::string& name_or_number) {
  return group.name == name_or_number || std::to_string(group.group.value()) == name_or_number
         || to_hex(group.group.value()) == name_or_number;
}

std::string to_size(uint64_t bytes) {
  constexpr std::array units{"B", "KiB", "MiB", "GiB", "TiB"};
  size_t unit = 0;
  auto number = static_cast<double>(bytes);
  for (; number >= 1024 && unit + 1 < units.size(); ++unit)
    number /= 1024;
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), unit == 0 ? "%.0f %s" : "%.1f %s", number, units[unit]);
  return text.data();
}

std::string to_hex(uint64_t id) {
  std::array<char, 17> text{};
  std::snprintf(text.data(), text.size(), "%016llx", static_cast<unsigned long long>(id));
  return text.data();
}

int finish_output(int status) {
  std::cout.flush();
  if (std::cout)
    return status;
  std::cerr << "caucus log: can't write to standard output; the output is incomplete\n";
  return 2;
}

} // namespace caucus::wal_tool
