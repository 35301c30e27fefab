#pragma once

#include "actors/data/actor_records.hpp"
#include "actors/modules/changes/change_log.hpp"
#include "actors/modules/changes/commands.hpp"
#include "actors/modules/common/state_store.hpp"

namespace caucus::modules {

/// Tells subscriptions which actors have executed a command, so that they run their queries again.
/// Nothing of it is replicated.
class recent_changes final : public machine_module {
public:
  recent_changes(const machine_context& context, const state_store& states)
    : context_{context}, states_{states} {}

  void declare(command_table& table) override {
    table.add_query<uint64_t>(commands::changes, [this](uint64_t index) {
      if (!log_)
        log_ = std::make_unique<change_log>(
          std::max(context_.now.index, states_.applied_index().value_or(index_t{})).value());
      return log_->after(index);
    });
  }
  void declare_copies(copy_table& table) override {
    table.watch(key_spaces::actor,
                [this](auto key, const auto&, const auto&) { add(key.substr(1)); });
  }
  void commit(change_set& change) override { add(change.call.actor); }
  void on_restore() override { forget(); }

  /// Any actor may have changed.
  void forget() { log_.reset(); }

private:
  void add(std::string_view actor) {
    if (log_)
      log_->add(context_.now.index.value(), context_.shard ? hash_actor_name(actor) : 0);
  }

  const machine_context& context_;
  const state_store& states_;
  std::unique_ptr<change_log> log_; ///< Null until a subscriber asks.
};

} // namespace caucus::modules
