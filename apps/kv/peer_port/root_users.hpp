#pragma once

#include "apps/kv/access/access_rules.hpp"
#include "caucus/error.hpp"

namespace kv {

inline constexpr std::string_view root_users_file_name = "root-users.json";

/// The part of the store's users that the peer port needs. While authentication is on, a node keeps
/// it in a file, because its replica can't be read during a replay or after damage.
struct root_users {
  bool is_enabled = false;
  uint64_t generation = access_rules{}.generation();
  std::map<std::string, std::string> password_hashes{}; ///< Of the users with the role `root`.

  static root_users of(const access_rules& rules);
  /// A file that can't be read stands for authentication without any known user.
  static root_users read(const std::string& directory);
  /// Removes the file if authentication is off. The process must hold the directory's lock.
  [[nodiscard]] caucus::result<void> write(const std::string& directory) const;

  friend bool operator==(const root_users&, const root_users&) = default;
};

} // namespace kv
