#pragma once

#include "actors/modules/common/machine_module.hpp"
#include "actors/outcomes/crash_file.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space crashed_call{'}'};

} // namespace caucus::key_spaces

namespace caucus::modules {

/// The calls that have ended a node's process. For a day they fail without being run, on all nodes
/// with the same executable (ADR 0080).
class crashes final : public machine_module {
public:
  explicit crashes(machine_context& context) : context_{context} {}

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override;
  void on_restore() override;

  /// Also true once two other calls with its actor and message have.
  [[nodiscard]] bool has_crashed(const outcomes::running_call& call) const;
  /// An operator wants the actor's calls to be run again.
  void forget(std::string_view actor);

private:
  void record(const outcomes::crash_report& report);
  /// Erases the records with this prefix for which `goes` returns true.
  void erase_if(const std::string& prefix, const std::function<bool(std::string_view)>& goes);
  void note_recorded(std::string_view key);

  machine_context& context_;
  outcomes::crash_file* file_ =
    context_.listener.services ? context_.listener.services->crashes.get() : nullptr;
  bool may_have_records_ = false;
};

} // namespace caucus::modules
