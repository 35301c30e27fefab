#pragma once

#include "apps/kv/access/access_control.hpp"
#include "apps/kv/store/lease_table.hpp"
#include "apps/kv/store/operations.hpp"

namespace kv {

/// A request about the keys that are attached to a lease.
struct lease_use {
  int64_t id = 0;
  access_mode mode = access_mode::write;
};

/// Checks whether a caller may use the keys of a request. It is valid for one request.
class key_access {
public:
  key_access(const access_control& access, const lease_table& leases, const credentials& caller);

  /// Checks only that the caller is a user.
  [[nodiscard]] store_error check() const noexcept { return identity_.error; }
  /// `request` is a range, put, delete or transaction, or a `lease_use`.
  template <class Request>
  [[nodiscard]] store_error check(const Request& request) const {
    if (identity_.error != store_error::none)
      return identity_.error;
    return is_unrestricted_ || allows(request) ? store_error::none : store_error::permission_denied;
  }

private:
  [[nodiscard]] bool allows(access_mode mode, const std::string& key,
                            std::string_view range_end = {}) const;
  [[nodiscard]] bool allows(const range_query& request) const;
  [[nodiscard]] bool allows(const put_request& request) const;
  [[nodiscard]] bool allows(const erase_request& request) const;
  [[nodiscard]] bool allows(const operation& op) const;
  [[nodiscard]] bool allows(const transaction& request) const;
  [[nodiscard]] bool allows(const lease_use& request) const;

  const access_rules& rules_;
  const lease_table& leases_;
  access_control::identity identity_;
  bool is_unrestricted_ = true;
};

} // namespace kv
