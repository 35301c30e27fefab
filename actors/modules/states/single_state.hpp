#pragma once

#include "actors/modules/common/state_store.hpp"
#include "actors/modules/comparison/trace.hpp"
#include "actors/modules/effects/pending_effects.hpp"
#include "actors/modules/versions/versions.hpp"

namespace caucus::modules {

/// The one actor of a plain group. Its state is an object in memory, which handlers change in
/// place. It is copied first if the command may have to be taken back.
class single_state final : public state_store {
public:
  single_state(const machine_context& context, const module_list& all, const versions& version,
               const pending_effects& pending, trace& hashes)
    : context_{context}, all_{all}, versions_{version}, effects_{pending}, trace_{hashes} {}

  void declare(command_table& table) override;
  void describe_actor(std::string_view actor, nlohmann::json& page) const override;
  void before_switch(const upgrades::version_terms* previous,
                     const upgrades::version_terms& next) override;
  void on_version_change() override;

  result<std::string> execute(const invocation& x) override;
  result<void> erase(const std::string& /*actor*/) override {
    return error{errc::rejected_by_machine, "only a named actor can be erased"};
  }
  [[nodiscard]] std::string evaluate(const invocation& x) const override;
  [[nodiscard]] state_operations::pointer find_state(std::string_view /*actor*/) const override {
    return state_;
  }
  [[nodiscard]] std::optional<std::string> stored_state(std::string_view actor) const override;
  [[nodiscard]] uint64_t digest_format() const override;
  [[nodiscard]] std::optional<index_t> applied_index() const override;
  [[nodiscard]] std::string describe() const override;

  /// Writes the state in the group's version. Throws if it can't.
  void write(archive_sink& into) const;
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view() const;
  /// Reads what such a view has written.
  result<void> restore(snapshot_source& from);

private:
  [[nodiscard]] std::optional<std::string> write_if_small() const;
  [[nodiscard]] std::string save(const type_versions* limits) const;
  void load(state_operations::pointer& into, std::string_view bytes) const;
  [[nodiscard]] state_operations::pointer copy_state() const;
  /// Gives the fields that the group's version lacks their initial values, unless the state is too
  /// large for that.
  void reset_after_command();
  /// The state if it is small and has its turn in the trace.
  std::optional<std::string> take_turn_in_trace();

  const machine_context& context_;
  const module_list& all_;
  const versions& versions_;
  const pending_effects& effects_;
  trace& trace_;
  const state_operations& type_ = context_.program.state;
  state_operations::pointer state_ = type_.make(context_.group);
  mutable uint64_t format_ = 0; ///< The result of `state_format`; 0 until it is needed.
  bool resets_after_commands_ = false;
};

} // namespace caucus::modules
