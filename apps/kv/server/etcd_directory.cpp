#include "apps/kv/server/etcd_directory.hpp"

#include "persistence/disk/file.hpp"
#include "persistence/disk/replace_file.hpp"

#include <filesystem>

namespace kv {

caucus::result<void> make_parent_folders(const std::string& directory) {
  const std::filesystem::path whole{directory};
  std::filesystem::path folder;
  for (const auto& part : (whole.has_filename() ? whole : whole.parent_path()).parent_path()) {
    folder /= part;
    if (std::error_code ignored; !exists(folder, ignored))
      if (auto made = caucus::persistence::make_durable_directory(folder); !made)
        return made;
  }
  return {};
}

caucus::result<void> keep_etcd_out(const std::string& directory) {
  const auto place = std::filesystem::path{directory} / "member";
  std::error_code ignored; // Writing the file reports what is wrong.
  if (is_directory(place, ignored))
    remove(place, ignored); // Succeeds only if it is empty.
  if (exists(place, ignored))
    return {};
  const auto lock = caucus::persistence::open_posix_directory(directory);
  if (!lock)
    return lock.reason();
  return caucus::persistence::replace_file(directory, "member",
                                           "This directory holds the data of caucus-kv. This file "
                                           "keeps etcd from starting here with an empty store.\n");
}

} // namespace kv
