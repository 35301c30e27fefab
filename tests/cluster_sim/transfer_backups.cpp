// The other half of transfer_scenario: backups, by the steps of `caucus backup-cluster`.

#include "actors/call/own_commands.hpp"
#include "tests/cluster_sim/restored_purses.hpp"
#include "tests/cluster_sim/transfer_scenario.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus::cluster_sim {

using messaging::hold_action;

group_actor transfer_scenario::leader_of(uint32_t number) {
  group_actor found;
  uint64_t term = 0;
  for (const auto key : cluster_.running()) {
    const auto gauge = cluster_.node_of(key).parts().reports->board.find(shard(number));
    const auto replica = cluster_.node_of(key).groups().find_group(shard(number));
    if (gauge && replica && gauge->role == raft::role::leader && gauge->term > term) {
      term = gauge->term;
      found = *replica;
    }
  }
  return found;
}

template <class Request>
outcome transfer_scenario::ask(const group_actor& replica, Request what) {
  const auto answer = std::make_shared<std::optional<outcome>>();
  if (replica) {
    cluster_.system().spawn(
      [what, answer](caf::event_based_actor* self, const group_actor& asked) {
        self->request(asked, caf::infinite, what)
          .then([answer](const outcome& x) { *answer = x; }, [](const caf::error&) {});
      },
      replica);
    cluster_.run_until([&] { return answer->has_value(); }, std::chrono::milliseconds{500});
  }
  return answer->value_or(outcome{.kind = outcome_kind::unknown});
}

/// False if it has to be tried again. Gives the backup up if the hold has expired.
bool transfer_scenario::change_hold(uint32_t number, hold_action action) {
  // Short, so that some expire while a leader is missing.
  const messaging::hold change{action, backup_->id, uint64_t{1000} * shards_};
  const auto answer =
    ask(leader_of(number), command{.payload = encode_own(commands::hold, change)});
  if (answer.kind != outcome_kind::committed)
    return false;
  if (action != hold_action::end && !messaging::decode<bool>(answer.reply.view())) {
    ++counts_["backups whose hold has expired"];
    backup_.reset();
  }
  return backup_.has_value();
}

std::optional<std::string> transfer_scenario::copy_shard(uint32_t number) {
  const auto replica = leader_of(number);
  // As a node does: an entry behind the request shows that the replica has all that is committed.
  if (ask(replica, close_session{}).index == 0)
    return std::nullopt;
  const auto snapshot = ask(replica, take_snapshot{});
  std::string file;
  for (auto part = snapshot; part.kind == outcome_kind::committed;) {
    part = ask(replica, read_snapshot{snapshot.index, file.size()});
    if (part.kind == outcome_kind::committed && part.reply.empty())
      return file;
    file += part.reply.view();
  }
  return std::nullopt;
}

void transfer_scenario::advance_backup() {
  if (!backup_) {
    if (random_.chance(10))
      backup_ = backup_run{random_.next()};
    return;
  }
  if (random_.below(200) == 0) { // Its holds stay behind.
    ++counts_["backups whose tool was killed"];
    backup_.reset();
    return;
  }
  if (backup_->held < shards_) {
    if (change_hold(backup_->held, hold_action::begin))
      ++backup_->held;
    return;
  }
  const auto number = static_cast<uint32_t>(backup_->files.size());
  auto file = copy_shard(number);
  if (!file || !change_hold(number, hold_action::renew))
    return;
  change_hold(number, hold_action::end);
  backup_->files.push_back(*std::move(file));
  if (backup_->files.size() < shards_)
    return;
  const auto total =
    total_after_restore(std::exchange(backup_, std::nullopt)->files, size_.accounts);
  if (total != opening_cents * static_cast<int64_t>(size_.accounts))
    throw violation{"the total of a restored backup is " + std::to_string(total)};
  ++counts_["restored backups"];
}

} // namespace caucus::cluster_sim
