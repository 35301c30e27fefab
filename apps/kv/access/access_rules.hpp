#pragma once

#include "apps/kv/store/interval.hpp"
#include "apps/kv/store/store_error.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace kv {

/// The name of the role that may do everything, and of the user who must have that role.
inline constexpr std::string_view root_name = "root";

/// The numbers are those of etcd's `Permission.Type`.
enum class access_mode : uint8_t { read, write, read_write };

/// The right to use a key or a range of keys, which is written as in a request.
struct permission {
  access_mode mode = access_mode::read;
  std::string key{};
  std::string range_end{};

  friend bool operator==(const permission&, const permission&) = default;
};

struct user_account {
  std::string password_hash{};      ///< In bcrypt's format. If empty, no password is accepted.
  std::vector<std::string> roles{}; ///< Sorted.
  bool has_no_password = false;     ///< The user can be identified only by a certificate.

  friend bool operator==(const user_account&, const user_account&) = default;
};

/// A change of the users or roles. Each kind reads only the fields that it needs.
struct access_change {
  /// The log stores these numbers, so add new values at the end.
  enum class kind : uint8_t {
    enable,
    disable,
    add_user,
    delete_user,
    change_password,
    grant_role,
    revoke_role,
    add_role,
    delete_role,
    grant_permission,
    revoke_permission,
  };

  enum kind kind = kind::enable;
  std::string user{};
  std::string role{};
  std::string password_hash{};
  bool has_no_password = false;
  struct permission permission {};
};

/// The users and roles of the store, with the same meaning as in etcd.
struct access_rules {
  /// The limit for the memory of all users and roles.
  static constexpr uint64_t bytes_max = uint64_t{16} << 20;

  bool is_enabled = false;
  uint64_t revision = 1; ///< Counts the changes, as etcd's `authRevision` does.
  std::map<std::string, user_account> users{};
  std::map<std::string, std::vector<permission>> roles{}; ///< Permissions are sorted by key.

  /// A change that is refused has no effect.
  store_error apply(const access_change& change);

  /// Grows with every change. `revision` doesn't count the enabling.
  [[nodiscard]] uint64_t generation() const noexcept { return 2 * revision + (is_enabled ? 1 : 0); }

  // The next two functions ignore `is_enabled`.
  [[nodiscard]] bool has_role(const std::string& user, std::string_view role) const;
  /// Whether the user's permissions together cover all of the keys. `mode` is `read` or `write`.
  [[nodiscard]] bool allows(const std::string& user, access_mode mode, const interval& keys) const;

  friend bool operator==(const access_rules&, const access_rules&) = default;
};

} // namespace kv
