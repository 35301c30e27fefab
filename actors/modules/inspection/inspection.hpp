#pragma once

#include "actors/modules/common/module_list.hpp"
#include "actors/modules/common/state_store.hpp"

namespace caucus::modules {

/// Shows operators an actor's state, and what the other modules keep for it. Both are JSON.
class inspection final : public machine_module {
public:
  inspection(const machine_context& context, const module_list& all, const state_store& states)
    : context_{context}, all_{all}, states_{states} {}

  void declare(command_table& table) override;

private:
  [[nodiscard]] std::string show_state(std::string_view actor) const;
  [[nodiscard]] std::string inspect_actor(std::string_view actor) const;

  const machine_context& context_;
  const module_list& all_;
  const state_store& states_;
};

} // namespace caucus::modules
