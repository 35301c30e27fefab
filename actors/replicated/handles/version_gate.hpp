#pragma once

#include "actors/upgrades/group_version.hpp"
#include "caucus/messages.hpp"

namespace caucus {

/// Stands before a replica, and makes requests fit the version that its group runs: it converts
/// their arguments, and says which have to wait. Thread-safe.
class version_gate {
public:
  version_gate() = default;
  version_gate(std::span<const handler_row> rows, std::shared_ptr<upgrades::group_version> version)
    : rows_{rows}, version_{std::move(version)} {}

  /// The usual case: no other function here would do anything.
  [[nodiscard]] bool is_open() const noexcept { return !version_ || version_->is_settled(); }
  [[nodiscard]] bool holds_commands() const { return !is_open() && version_->holds_commands(); }
  [[nodiscard]] bool holds_query(const shared_bytes& query) const;
  /// Whether a delivery has a message that the group takes only after its next switch.
  [[nodiscard]] bool holds_delivery(const shared_bytes& command) const noexcept;
  void convert(std::span<command> commands) const;

  /// For a request that was held. Its sender tries again, on another replica if this one gets
  /// nowhere.
  [[nodiscard]] outcome refusal_for_now() const;

  /// Why requests wait, if the kind has no version yet. Otherwise `other`.
  [[nodiscard]] const error& obstacle_or(const error& other) const;

private:
  std::span<const handler_row> rows_;
  std::shared_ptr<upgrades::group_version> version_;
};

} // namespace caucus
