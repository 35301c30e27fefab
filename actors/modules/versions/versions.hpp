#pragma once

#include "actors/modules/common/module_list.hpp"
#include "actors/modules/versions/commands.hpp"

namespace caucus::heads {

inline constexpr modules::head_id version{2};

} // namespace caucus::heads

namespace caucus::modules {

/// The version of the program that the group runs (ADR 0043). It sets the context's `terms` and
/// `layout`, and makes a newer program behave like that version.
class versions final : public machine_module {
public:
  versions(machine_context& context, const module_list& all) : context_{context}, all_{all} {}

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override;

  /// Nothing if the group's version has the message. `name` is empty for a client's call.
  [[nodiscard]] std::optional<error> refusal_of_new(uint32_t message, std::string_view name) const;
  // What the group's version can't hold is lost if a command runs from the log, and that is
  // reported. In a draft, these three throw `call_deferred` instead.
  [[nodiscard]] std::optional<error> refusal_of_arguments(const invocation& x) const;
  /// Also throws if a handler wants to be sent something that isn't a command of its interface.
  void check_messages(effects& asked) const;
  /// Whether `state` has values in new fields, which `stored` lacks.
  void look_for_discarded_write(const void* state, std::string_view stored,
                                bool loses_elements = false) const;

  /// Throws `call_deferred`. `lost` is what the group's version can't hold.
  [[noreturn]] void defer(const std::string& lost, bool can_old_program_run_it) const;

  /// A timer or message is parked until the switch, or until the old program leads the shard.
  void ask_for_old_leader() const {
    if (version_)
      version_->note_waiting_call(true);
  }

  /// The bytes that this request would have had before the last switch, if they differ.
  [[nodiscard]] std::optional<shared_bytes> as_before_switch(std::string_view request) const;
  /// The bytes that a node with the other version of CAF would have made of this request.
  [[nodiscard]] std::optional<shared_bytes> in_other_spelling(std::string_view request) const;

  /// Before a snapshot's state is read. Fails if this program is too old for it.
  result<void> restore_version(const upgrades::version_record& record);
  /// After `restore_version` has found a version. Fails if this program would misread the data.
  result<void> restore_layout(std::string layout);

private:
  /// Null: the state keeps itself. A machine without a node makes it at its first use.
  upgrades::group_version* version();
  result<void> switch_to(const upgrades::version_record& next);
  result<void> record_layout(const upgrades::version_record& record, std::string layout);
  [[nodiscard]] apply_result convert_result(const result_conversion& asked) const;
  /// Returns whether it has dropped any.
  bool drop_new_messages(effects& asked) const;

  /// What a replica does for the outcome of a switch.
  void copy_version(const upgrades::version_record& record, std::optional<std::string> layout);
  /// So that replicas with different versions of CAF store the same names.
  void use_recorded_spellings(effects& asked) const;

  machine_context& context_;
  const module_list& all_;
  std::shared_ptr<upgrades::group_version> version_ = context_.listener.version;
  bool has_changed_ = false; ///< In a draft, since the last outcome.
};

} // namespace caucus::modules
