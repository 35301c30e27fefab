// The other half of mistake_scenario: each mistake, and the operator's remedy.

#include "actors/modules/common/agenda.hpp"
#include "actors/modules/control/commands.hpp"
#include "tests/cluster_sim/mistake_scenario.hpp"

#include <caf/send.hpp>

namespace caucus::cluster_sim {

using namespace std::chrono_literals;
using wallets::build;

void mistake_scenario::change_layout() {
  const std::string words = "the field 'points' stands where the field 'cents'";
  const auto key = any_machine();
  const auto how = static_cast<ending>(random_.below(3));
  restart(key, how, build::swapped_fields);
  if (how == ending::lost_disk)
    await_status(any_machine(key), words);
  else if (start_refusal_.find(words) == std::string::npos)
    throw violation{"swapped fields aren't refused at the start"};
  check_bystander(key);
  cluster_.pass(5s);
  pay(any_machine(key));
  restart(key, static_cast<ending>(random_.below(2)), build::correct);
}

void mistake_scenario::change_handler_on_one_machine() {
  const auto key = any_machine();
  restart(key, ending::orderly_stop, build::higher_fee);
  await_all_well();
  if (random_.chance(50))
    caf::anon_send(*node_on(key).group(group_), transfer_leadership{cluster_.id_of(key)});
  pay(any_machine(key));
  maybe_fail_power(any_machine(key));
  check_bystander(key);
  await_status(key, "has replaced a state that differed");
  restart(key, ending::orderly_stop, build::correct);
}

void mistake_scenario::change_handler_with_new_disks() {
  for (uint64_t key = 1; key <= cluster_.size(); ++key) {
    restart(key, ending::lost_disk, build::higher_fee);
    await("a new disk to be ready", [&] { return cluster_.node_of(key).pages().is_ready(); });
  }
  check_bystander(any_machine());
  await_status(1, "has replaced a state that differed");
  restart_all(ending::orderly_stop, build::correct);
}

void mistake_scenario::read_global() {
  caf::anon_send(wallet_on(any_machine()), wallets::act_atom_v, std::string{"global"},
                 std::string{});
  cluster_.pass(10s);
  await_status(any_machine(), "none has a majority");
  check_bystander(any_machine());
  if (cluster_.log().find("event=state_replaced") != std::string::npos)
    throw violation{"a state was replaced without a majority"};
  // As `caucus keep-state` does.
  const auto chosen = any_machine();
  caf::anon_send(*node_on(chosen).group(group_), transfer_leadership{cluster_.id_of(chosen)});
  cluster_.pass(1s);
  cents_ = await_answer(send(wallet_on(chosen), wallets::cents_atom_v)).value_or(0);
  for (const auto key : cluster_.running())
    for (const auto& [id, trace] : cluster_.node_of(key).view().reports.traces->all())
      trace->is_overruled = key != chosen && trace->is_disputed;
}

void mistake_scenario::remove_message() {
  cents_ += 5;
  await_answer(send(wallet_on(any_machine()), wallets::bonus_atom_v));
  restart_all(ending::power_failure, build::without_bonus);
  await_status(any_machine(), "has no handler for a command");
  check_bystander(any_machine());
  cluster_.pass(1s * random_.below(20));
  for (const auto key : cluster_.running())
    if (node_on(key).version(own_wallet) > 1)
      throw violation{"a group has switched to a program that can't replay its log"};
  restart_all(static_cast<ending>(random_.below(2)), build::correct);
}

void mistake_scenario::flood() {
  // The nodes never become idle, so no time can pass.
  const auto step_until = [this](const std::string& what, const auto& is_reached) {
    for (int steps = 0; !is_reached(); ++steps)
      if (steps == 20'000 || !cluster_.step())
        throw violation{"during a flood, waited in vain for " + what};
  };
  const auto key = any_machine();
  const auto actor = [&](const char* kind, const char* name) {
    return node_on(key).actor<wallets::wallet_actor>(kind, name);
  };
  const auto control = [&](actor_action action) {
    for (const auto* name : {"left", "right"})
      caf::anon_send(
        *node_on(key).group(wallet_shard),
        command{.payload = encode_own(commands::control_actor, actor_control{action, name})});
    cluster_.pass(2s);
  };
  check_bystander(key);
  caf::anon_send(actor("wallet", "left"), wallets::act_atom_v, std::string{"flood"},
                 std::string{"right"});
  step_until("a warning", [&] {
    const auto text = read_warnings(key);
    return text.find("of wallet/left ") != text.npos || text.find("of wallet/right ") != text.npos;
  });
  const auto stranger = send(actor("other", "bob"), wallets::pay_atom_v, 2);
  const auto neighbour = send(actor("wallet", "abe"), wallets::pay_atom_v, 2);
  step_until("the answers of other actors", [&] { return *stranger && *neighbour; });
  control(actor_action::pause);
  if (await_answer(stranger) != ++bystander_cents_ || await_answer(neighbour) != 1)
    throw violation{"a flood makes other actors fail"};
  await_status(key, "actors are paused");
  maybe_fail_power(any_machine(key));
  await_all_well();
  control(actor_action::erase);
  control(actor_action::resume);
  await("the end of the warnings", [&] { return read_warnings(key).empty(); });
}

std::string mistake_scenario::skip(size_t requests_max) {
  skips::replica_reports reports;
  std::map<uint64_t, uint64_t> keys;
  for (const auto key : cluster_.running()) {
    keys[cluster_.id_of(key)] = key;
    reports[cluster_.id_of(key)] = cluster_.service(key).report_execution(group_);
  }
  auto plan = skips::plan_skip(reports);
  plan.requests.resize(std::min(plan.requests.size(), requests_max));
  for (const auto& [id, step, call] : plan.requests)
    if (const auto taken = cluster_.service(keys.at(id)).take_skip_step(group_, step, call); !taken)
      return taken.reason().what;
  return plan.refusal;
}

void mistake_scenario::throw_in_handler() {
  // Two payments surround the faulty message, perhaps in the same delivery.
  const bool is_delivered = random_.chance(50);
  if (is_delivered)
    caf::anon_send(node_on(1).actor<wallets::wallet_actor>("other", "eve"), wallets::act_atom_v,
                   std::string{"relay throw"}, std::string{});
  else
    caf::anon_send(wallet_on(any_machine()), wallets::act_atom_v, std::string{"throw"},
                   std::string{});
  cents_ += is_delivered ? 14 : 0;
  await_status(any_machine(), "as wished");
  check_bystander(any_machine());
  const auto requests = random_.below(2 * cluster_.size() + 1);
  if (const auto refusal = skip(requests); !refusal.empty())
    throw violation{"a skip is refused: " + refusal};
  if (requests >= cluster_.size()) // All have promised, which a power failure must not undo.
    restart(any_machine(), ending::power_failure, build::correct);
  cluster_.pass(100ms * random_.below(30));
  skip();
  restart_all(ending::power_failure, build::correct);
  if (random_.chance(50)) // This replica hasn't heard of the skip.
    restart(any_machine(), ending::lost_disk, build::correct);
}

void mistake_scenario::refuse_to_skip_executed_command() {
  // In the second case, no replica remembers that it has executed the payments.
  const auto key = any_machine();
  if (random_.chance(50)) {
    restart(key, ending::orderly_stop, build::without_payments);
    await_all_well();
    caf::anon_send(*node_on(key).group(group_),
                   transfer_leadership{cluster_.id_of(any_machine(key))});
    cluster_.pass(1s);
    pay(any_machine(key));
  } else {
    restart_all(ending::power_failure, build::without_payments);
  }
  await_status(key, "no payments");
  const auto silent = any_machine(key);
  if (random_.chance(30))
    cluster_.power_off(silent);
  if (skip().find("executed entry") == std::string::npos)
    throw violation{"the skip of an acknowledged command isn't refused"};
  restart_all(ending::power_failure, build::correct);
}

} // namespace caucus::cluster_sim
