#pragma once

#include "actors/modules/common/causes.hpp"
#include "actors/modules/keys/idempotency_keys.hpp"

namespace caucus::modules {

/// Numbers that a shard remembers for as long as another service may remember a key. They are
/// stored and expire like idempotency keys.
class kept_numbers {
public:
  explicit kept_numbers(machine_context& context) : context_{context} {}

  /// 0 if there is none.
  [[nodiscard]] uint64_t find(std::string_view name) const;
  /// For 90 days from now, or for a year while the key `is_in_use`.
  void keep(std::string_view name, uint64_t number, bool is_in_use = false);

private:
  machine_context& context_;
  messaging::idempotency_keys keys_{context_.records};
};

} // namespace caucus::modules
