#include "apps/wal/opened_log.hpp"
#include "apps/wal/commands.hpp"
#include "persistence/log/has_log.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <iostream>

namespace caucus::wal_tool {

using namespace persistence;

error no_log_in(const std::string& path) {
  return {errc::not_found, "there is no log in " + path
                             + "; name the node's data directory, or put back its wal-* files"};
}

std::unique_ptr<directory> open_to_read(const std::string& path) {
  auto opened = open_posix_directory_to_read(path);
  const auto names = opened ? (*opened)->list() : opened.reason();
  if (!names) {
    refuse(names.reason().what);
    return nullptr;
  }
  if (std::ranges::any_of(*names, is_part_of_log))
    return *std::move(opened);
  refuse(no_log_in(path).what);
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
  return std::format("{:.{}f} {}", number, unit == 0 ? 0 : 1, units[unit]);
}

std::string to_hex(uint64_t id) { return std::format("{:016x}", id); }

int finish_output(int status) {
  if (std::cout.flush())
    return status;
  return refuse("can't write to standard output; the output is incomplete");
}

} // namespace caucus::wal_tool
