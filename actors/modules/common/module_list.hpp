#pragma once

#include "actors/modules/common/machine_module.hpp"

namespace caucus::modules {

/// Owns the modules of one machine. A module that has to reach all others takes this.
class module_list {
public:
  explicit module_list(machine_context& context);
  module_list(const module_list&) = delete;
  module_list& operator=(const module_list&) = delete;

  template <class Module>
  Module* add(auto&&... arguments) {
    return adopt(std::make_unique<Module>(std::forward<decltype(arguments)>(arguments)...));
  }
  template <class Module>
  Module* adopt(std::unique_ptr<Module> made) {
    auto* added = made.get();
    const auto list_if_overridden = [added]<class Function, class Owner>(Function Owner::*,
                                                                         auto& list) {
      if (!std::is_same_v<Owner, machine_module> || !std::is_final_v<Module>)
        list.push_back(added);
    };
    list_if_overridden(&Module::admit, admitting_);
    list_if_overridden(&Module::has_full_queue, queueing_);
    list_if_overridden(&Module::prepare, preparing_);
    list_if_overridden(&Module::commit, committing_);
    list_if_overridden(&Module::publish, publishing_);
    all_.emplace_back(std::move(made))->declare(table_);
    if (context_.shard)
      all_.back()->declare_copies(copies_);
    return added;
  }

  [[nodiscard]] const command_table& table() const noexcept { return table_; }
  [[nodiscard]] copy_table& copies() noexcept { return copies_; }

  /// Calls a function of `machine_module` in each module.
  void for_each(auto function, auto&&... arguments) const {
    for (const auto& one : all_)
      (one.get()->*function)(arguments...);
  }
  /// Returns the first refusal.
  [[nodiscard]] result<void> admit(const change_set& change) const;
  [[nodiscard]] bool has_full_queue() const;
  /// Runs each `prepare`, and then each `commit`.
  void commit(change_set& change) const;
  void publish(actor_gauge& gauge) const;

private:
  [[nodiscard]] agenda read_agenda(const agenda_query& asked) const;

  machine_context& context_;
  std::vector<std::unique_ptr<machine_module>> all_;
  // The functions that run for each command skip the modules that lack them.
  std::vector<machine_module*> admitting_, queueing_, preparing_, committing_, publishing_;
  command_table table_;
  copy_table copies_;
};

} // namespace caucus::modules
