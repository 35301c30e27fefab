#include "tests/cluster_sim/mistake_scenario.hpp"

#include "actors/admin/status/node_report.hpp"

namespace caucus::cluster_sim {

using namespace std::chrono_literals;
using wallets::build;

namespace {

template <build Build>
result<void> offer_wallets(node& on, const std::string& group) {
  if (group == wallet_shard)
    return on.offer_actors("wallet", wallets::make_wallet<Build>(), {.shards = 1});
  on.spawn_replicated(group, wallets::make_wallet<Build>());
  const auto opened = on.group(group);
  return opened ? result<void>{} : opened.reason();
}

result<void> offer_wallets(node& on, const std::string& group, build which) {
  switch (which) {
    case build::swapped_fields: return offer_wallets<build::swapped_fields>(on, group);
    case build::higher_fee: return offer_wallets<build::higher_fee>(on, group);
    case build::without_bonus: return offer_wallets<build::without_bonus>(on, group);
    case build::without_payments: return offer_wallets<build::without_payments>(on, group);
    default: return offer_wallets<build::correct>(on, group);
  }
}

} // namespace

mistake_scenario::mistake_scenario(uint64_t seed, tally& counts)
  : seed_{seed},
    random_{seed},
    counts_{counts},
    group_{random_.chance(50) ? wallet_shard : own_wallet},
    cluster_{seed, 3, random_.chance(75), make_program()} {}

program mistake_scenario::make_program() {
  const auto adjust = [](node_options& x) {
    x.segment_bytes = 1 << 20;
    x.spare_segments = 0;
    x.proposal_timeout_ms = 4000;
    x.drain_timeout_ms = 0; // No time passes while a node loses power.
  };
  return {
    adjust, [this](node& on) {
      if (!on.offer_actors("other", wallets::make_wallet(), {.shards = 2})
          || !offer_wallets<build::correct>(on, group_ == own_wallet ? wallet_shard : own_wallet))
        throw violation{"a mistake keeps another kind from being offered"};
      const auto offered = offer_wallets(on, group_, next_build_);
      start_refusal_ = offered ? "" : offered.reason().what;
    }};
}

void mistake_scenario::run() {
  using self = mistake_scenario;
  constexpr auto faults = std::to_array<std::pair<const char*, void (self::*)()>>({
    {"changed layouts", &self::change_layout},
    {"changed handlers on one machine", &self::change_handler_on_one_machine},
    {"changed handlers with new disks", &self::change_handler_with_new_disks},
    {"handlers that read a global", &self::read_global},
    {"removed messages", &self::remove_message},
    {"floods", &self::flood},
    {"skipped commands", &self::throw_in_handler},
    {"refused skips", &self::refuse_to_skip_executed_command},
  });
  const auto& [name, cause] = faults.at(seed_ % faults.size());
  if (cause != &self::change_layout && cause != &self::flood)
    group_ = own_wallet; // A shard runs each handler once, and survives exceptions.
  cluster_.tell(1, name + (" in " + group_));
  await_all_well();
  cluster_.pass(5s);
  for (auto times = 1 + random_.below(20); times > 0; --times)
    pay(any_machine());
  cluster_.pass(100ms * random_.below(30));
  (this->*cause)();
  await_all_well();
  check_cents();
  pay(any_machine());
  check_bystander(any_machine());
  ++counts_[name];
}

uint64_t mistake_scenario::any_machine(uint64_t except) {
  for (;;)
    if (const auto key = 1 + random_.below(cluster_.size()); key != except)
      return key;
}

void mistake_scenario::restart(uint64_t key, ending how, build next) {
  if (cluster_.is_running(key) && how == ending::orderly_stop)
    cluster_.shut_down(key);
  else if (cluster_.is_running(key))
    cluster_.power_off(key);
  if (how == ending::lost_disk)
    cluster_.wipe(key);
  next_build_ = next;
  for (int attempt = 0; !cluster_.try_start(key, any_machine(key)); ++attempt, cluster_.pass(1s))
    if (attempt == 30)
      throw violation{"a machine doesn't start"};
}

void mistake_scenario::restart_all(ending how, build next) {
  while (how == ending::power_failure && !cluster_.running().empty())
    cluster_.power_off(*cluster_.running().begin());
  for (uint64_t key = 1; key <= cluster_.size(); ++key) {
    restart(key, how, next);
    cluster_.pass(100ms * random_.below(30));
  }
}

void mistake_scenario::maybe_fail_power(uint64_t key) {
  cluster_.pass(100ms * random_.below(40));
  if (random_.chance(50))
    restart(key, ending::power_failure, build::correct);
}

wallets::bonus_wallet_actor mistake_scenario::wallet_on(uint64_t key) {
  return group_ == own_wallet ? node_on(key).spawn_replicated(own_wallet, wallets::make_wallet())
                              : node_on(key).actor<wallets::bonus_wallet_actor>("wallet", "ann");
}

std::optional<int32_t> mistake_scenario::await_answer(const answer& x) {
  await("an answer", [&] { return x->has_value(); });
  const auto outcome = x->value_or(0);
  return outcome ? std::optional{*outcome} : std::nullopt;
}

void mistake_scenario::pay(uint64_t key) {
  if (!await_answer(send(wallet_on(key), wallets::pay_atom_v, 100)))
    throw violation{"a payment fails on machine " + std::to_string(key)};
  cents_ += 99;
}

void mistake_scenario::check_cents() {
  for (const auto key : cluster_.running())
    if (const auto cents = await_answer(send(wallet_on(key), wallets::cents_atom_v));
        cents != cents_)
      throw violation{std::to_string(cents_) + " cents were acknowledged, but machine "
                      + std::to_string(key) + " reads "
                      + (cents ? std::to_string(*cents) : "nothing")};
}

void mistake_scenario::check_bystander(uint64_t key) {
  const auto bystander = node_on(key).actor<wallets::wallet_actor>("other", "bob");
  await_answer(send(bystander, wallets::cents_atom_v)); // An election may be under way.
  if (await_answer(send(bystander, wallets::pay_atom_v, 2)) != ++bystander_cents_)
    throw violation{"an actor of another kind doesn't serve on machine " + std::to_string(key)};
}

void mistake_scenario::await(const std::string& what, const std::function<bool()>& is_reached) {
  if (!cluster_.pass_until(is_reached, 90s))
    throw violation{"waited in vain for " + what};
}

void mistake_scenario::await_all_well() {
  cluster_.pass(5s); // Until the replicas have been compared again.
  for (const auto key : cluster_.running())
    await("machine " + std::to_string(key) + " to be ready, and to call all groups well", [&] {
      auto& on = cluster_.node_of(key);
      return on.pages().is_ready()
             && std::ranges::all_of(std::array{wallet_shard, own_wallet}, [&](const char* group) {
                  const auto verdict = on.view().health->find(group);
                  return verdict && verdict->health == health_state::well;
                });
    });
}

std::string mistake_scenario::read_warnings(uint64_t key) {
  std::string text;
  const auto& view = cluster_.node_of(key).view();
  const node_checks checks{view, [&] { return cluster_.health(key); }};
  for (const auto& warning : node_report::of(view, checks, 0, {}).warnings)
    text += warning + "\n";
  return text;
}

std::string mistake_scenario::read_status(uint64_t key) {
  const auto facts =
    *cluster_.submit<std::optional<group_facts>>(key, cluster::facts_request{group_});
  return read_warnings(key) + (facts ? assess_availability(*facts).explanation : "");
}

void mistake_scenario::await_status(uint64_t key, const std::string& words) {
  for (int seconds = 0; read_status(key).find(words) == std::string::npos;
       ++seconds, cluster_.pass(1s))
    if (seconds == 60)
      throw violation{"the status doesn't say '" + words + "', but: " + read_status(key)};
}

} // namespace caucus::cluster_sim
