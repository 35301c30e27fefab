#include "caucus/first_snapshot.hpp"

#include "actors/interfaces/machine_image.hpp"
#include "actors/replicated/machine/replicated_machine.hpp"

namespace caucus {

result<void> write_first_snapshot(state_operations operations, std::shared_ptr<void> state,
                                  raft::entry_id last, snapshot_sink& into) {
  raft::session_table sessions;
  sessions.judge({.id = last, .body = {.kind = raft::entry_kind::no_op}});
  const replicated_machine machine{handler_table{{}, operations}, std::move(state)};
  return machine_image{sessions.save(), machine.take_view()}.write(into);
}

} // namespace caucus
