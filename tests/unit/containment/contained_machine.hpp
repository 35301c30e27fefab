#pragma once

#include "actors/modules/common/agenda.hpp"
#include "actors/modules/control/commands.hpp"
#include "actors/modules/inspection/commands.hpp"
#include "actors/modules/versions/commands.hpp"
#include "actors/upgrades/layout.hpp"
#include "actors/upgrades/program.hpp"
#include "tests/unit/named/lone_machines.hpp"

namespace notebooks {

/// A lone machine that can record a layout. The test is also its `effect_runner`.
class contained_machine : public lone_machine {
public:
  using lone_machine::lone_machine;

  static shared_bytes layout_command(const handler_table& table = make_notebook().table()) {
    return encode_own(commands::record_layout,
                      std::pair{upgrades::successor({}, upgrades::schema_of(table)),
                                messaging::encode(upgrades::layout_of(table))});
  }
  void record_layout() { REQUIRE(apply(layout_command()).ok()); }

  [[nodiscard]] agenda read_agenda() const {
    return messaging::decode<agenda>(
      machine->query(encode_own(commands::agenda, agenda_query{now.wall_ns, 100, now.term.value()}))
        ->view());
  }
  /// Lets time pass, and executes each due command twice, as two leaders might.
  void pass(std::chrono::nanoseconds time) {
    now.wall_ns += time.count();
    for (auto due = read_agenda(); !due.commands.empty(); due = read_agenda())
      for (const auto& bytes : due.commands)
        for (int i = 0; i < 2; ++i)
          REQUIRE(apply(shared_bytes::copy_of(bytes)).ok());
  }
  apply_result order(actor_action action, const string& actor) {
    return apply(encode_own(commands::control_actor, actor_control{action, actor}));
  }
  [[nodiscard]] string inspection(const string& actor) const {
    return string{machine->query(encode_own(commands::inspect_actor, actor))->view()};
  }
  /// Delivers the next message of a stream. `to` is as in `address_of`.
  template <class... Args>
  void receive(const string& to, const Args&... args) {
    const auto address = address_of(to);
    const messaging::envelope message{
      {address.kind, address.name, handlers::encode_message(nullptr, args...)}, "", "sender"};
    REQUIRE(
      apply(encode_own(commands::deliver, messaging::delivery{1, 0, ++received_, {message}})).ok());
  }
  void restart() {
    const auto digest = machine->digest();
    auto bytes = snapshot();
    begin_anew();
    REQUIRE(restore(std::move(bytes)).ok());
    REQUIRE(machine->digest() == digest);
  }

private:
  uint64_t received_ = 0;
};

} // namespace notebooks
