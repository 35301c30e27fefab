#include "persistence/disk/witness_directory.hpp"

#include "persistence/disk/file_system_id.hpp"

#include <array>
#include <cstdlib>
#include <pwd.h>
#include <sstream>
#include <unistd.h>
#include <vector>

namespace caucus::persistence {

namespace {

std::string variable_or_empty(const char* name) {
  const char* value = ::secure_getenv(name);
  return value == nullptr ? "" : value;
}

/// A service that runs as root has no `HOME`.
std::filesystem::path home_of_this_user() {
  if (auto home = variable_or_empty("HOME"); !home.empty())
    return home;
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> texts{};
  ::getpwuid_r(::geteuid(), &entry, texts.data(), texts.size(), &found);
  return found == nullptr ? "" : found->pw_dir;
}

/// In the order of preference.
std::vector<std::filesystem::path> state_directories() {
  std::vector<std::filesystem::path> found;
  std::istringstream of_systemd{variable_or_empty("STATE_DIRECTORY")};
  for (std::string path; std::getline(of_systemd, path, ':');)
    found.emplace_back(path);
  found.emplace_back(variable_or_empty("XDG_STATE_HOME"));
  std::error_code ignored;
  if (const auto home = home_of_this_user(); std::filesystem::is_directory(home, ignored))
    found.push_back(home / ".local/state");
  std::erase_if(found, [](const auto& path) { return !path.is_absolute(); });
  return found;
}

bool can_hold_witness(const std::filesystem::path& path, const std::string& data_directory) {
  std::error_code ignored; // A path that can't be resolved can't be written either.
  const auto from_data = std::filesystem::relative(path, data_directory, ignored);
  const bool is_outside = from_data.empty() || *from_data.begin() == "..";
  return is_outside && ::eaccess(nearest_existing(path).c_str(), W_OK | X_OK) == 0;
}

} // namespace

result<std::filesystem::path> find_witness_directory(const std::string& option,
                                                     const std::string& data_directory) {
  const auto given = option.empty() ? variable_or_empty("CAUCUS_WITNESS_DIRECTORY") : option;
  if (given == "none")
    return error{errc::not_found, "it keeps no witness"};
  std::error_code ignored;
  const auto data = std::filesystem::absolute(data_directory, ignored);
  if (!given.empty()) {
    auto path = std::filesystem::absolute(given, ignored);
    if (can_hold_witness(path, data))
      return path;
    return error{errc::not_found, "its witness directory " + given
                                    + " isn't writable, or is inside the data directory"};
  }
  for (const auto& state : state_directories())
    if (auto path = state / "caucus"; can_hold_witness(path, data))
      return path;
  return error{errc::not_found, "it has no writable place for a witness (see --witness-directory)"};
}

} // namespace caucus::persistence
