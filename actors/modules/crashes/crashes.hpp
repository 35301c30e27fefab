#pragma once

#include "actors/modules/common/machine_module.hpp"
#include "actors/outcomes/crash_file.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space crashed_call{'}'};

} // namespace caucus::key_spaces

namespace caucus::modules {

/// The calls that have ended a node's process. For a day they fail without being run, on all nodes
/// with the same executable (ADR 0080). The committed module lists its records on the node's board,
/// because they also count for the kind's other shards.
class crashes final : public machine_module {
public:
  explicit crashes(machine_context& context) : context_{context} {}

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override;
  void describe_actor(std::string_view actor, nlohmann::json& page) const override;
  void on_restore() override;

  /// Whether the call has crashed, or its message has reached a limit in crash_limits.hpp.
  [[nodiscard]] bool is_blocked(const outcomes::running_call& call) const;
  /// An operator wants the actor's calls to be run again.
  void forget(std::string_view actor);

private:
  void record(const outcomes::crash_report& report);
  /// Erases the records with this prefix for which `goes` returns true.
  void erase_if(const std::string& prefix, const std::function<bool(std::string_view)>& goes);
  /// Puts a record on the board, or takes it off if it is erased.
  void list(std::string_view key, std::optional<std::string_view> stored);
  /// Of this kind on this node, also those that no shard has recorded yet.
  [[nodiscard]] std::vector<crashed_call> known_crashes() const;

  machine_context& context_;
  outcomes::crash_file* file_ =
    context_.listener.services ? context_.listener.services->crashes.get() : nullptr;
  std::map<std::string, std::shared_ptr<void>> listed_; ///< By key.
};

} // namespace caucus::modules
