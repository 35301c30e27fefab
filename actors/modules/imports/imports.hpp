#pragma once

#include "actors/modules/imports/import_runs.hpp"
#include "actors/modules/states/named_states.hpp"
#include "actors/modules/timers/timers.hpp"

namespace caucus::heads {

inline constexpr modules::head_id imports{7};

} // namespace caucus::heads

namespace caucus::modules {

/// Takes the actors of an import piece by piece, and installs each when it is whole (ADR 0068).
class imports final : public machine_module {
public:
  imports(machine_context& context, named_states& states, data::element_store& elements,
          timers& timing)
    : runs{context.records, elements},
      context_{context},
      states_{states},
      elements_{elements},
      timers_{timing} {}

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override {
    table.add_changes(
      heads::imports, [this] { return runs.take_changes(); },
      [this](auto changes) { runs.copy(std::move(changes)); });
  }

  data::import_runs runs;

private:
  reply<data::import_counts> take(data::import_batch batch);
  void install(const data::import_item& last, const data::staged_actor& staged);
  /// Also frees them.
  std::vector<messaging::portable_timer> take_timers(const data::staged_actor& staged);

  machine_context& context_;
  named_states& states_;
  data::element_store& elements_;
  timers& timers_;
};

} // namespace caucus::modules
