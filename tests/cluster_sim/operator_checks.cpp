// The other half of operator_scenario: whether what the nodes say is true.

#include "tests/cluster_sim/operator_scenario.hpp"

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

namespace {

/// Each takes the clients' timeout if the group doesn't answer.
constexpr int stamp_attempts = 3;

std::string describe_verdict(const std::optional<health_verdict>& verdict) {
  if (!verdict)
    return "unknown";
  std::string text{to_string(verdict->health)};
  for (const auto reason : verdict->reasons)
    text.append(" ").append(reason);
  return text;
}

} // namespace

std::optional<health_verdict> operator_scenario::verdict_on(uint64_t key,
                                                            const std::string& group) {
  return cluster_.node_of(key).view().health->find(group);
}

uint64_t operator_scenario::read_metric(uint64_t key, const std::string& name) {
  const auto page = cluster_.node_of(key).pages().metrics().body;
  const auto line = page.find("\n" + name + " ");
  if (line == std::string::npos)
    throw violation{"there is no metric " + name};
  return std::stoull(page.substr(line + name.size() + 2, 20));
}

void operator_scenario::check_verdicts(uint64_t key) {
  auto failed = clients_.groups();
  std::map<std::string, health_state> worst; // Since the last attempt began.
  const auto watch = [&] {
    for (const auto& group : failed) {
      const auto verdict = verdict_on(key, group);
      worst[group] = std::max(worst[group], verdict ? verdict->health : health_state::unavailable);
    }
    return false;
  };
  cluster_.pass_until(watch, 1s);
  for (int attempt = 1; !failed.empty() && attempt <= stamp_attempts; ++attempt) {
    failed = clients_.stamp(key, group_set{failed}, watch);
    if (!failed.empty())
      cluster_.pass_until(watch, 2s);
    const auto mildest_true = [&](const std::string& group) {
      const bool needs_this_disk =
        stamp_clients::uses_local_replica(group) && spoiled_.contains(key);
      return attempt == stamp_attempts && !needs_this_disk ? health_state::unavailable
                                                           : health_state::degraded;
    };
    for (const auto& group : failed)
      if (worst.at(group) < mildest_true(group)
          && cluster_.node_of(key).view().catalog->find(group))
        throw violation{"group " + group + " takes no command, but machine " + std::to_string(key)
                        + " calls it " + describe_verdict(verdict_on(key, group))};
    worst.clear();
  }
  const auto is_alarming = [&](const std::string& group) {
    const auto verdict = verdict_on(key, group);
    return verdict && verdict->health >= health_state::unavailable;
  };
  const auto alarming = static_cast<uint64_t>(std::ranges::count_if(failed, is_alarming));
  counts_["groups that were rightly reported"] += alarming;
  counts_["groups that rightly took a command"] += clients_.groups().size() - failed.size();
  if (read_metric(key, "caucus_groups_unavailable") + read_metric(key, "caucus_groups_lost")
      < alarming)
    throw violation{"the metrics of machine " + std::to_string(key) + " don't show the verdicts"};
}

void operator_scenario::check_still_serving(const group_set& groups) {
  auto failed = groups;
  for (int attempt = 0; attempt < stamp_attempts && !failed.empty(); ++attempt) {
    // A node that has just lost its own disk may not know the groups yet.
    const auto& running = cluster_.running();
    const auto informed = std::ranges::find_if(
      running, [this](uint64_t key) { return cluster_.catalog(key).status()->is_fresh(); });
    failed = clients_.stamp(informed == running.end() ? *running.begin() : *informed, failed);
    cluster_.pass(failed.empty() ? 0s : 1s);
  }
  if (!failed.empty())
    throw violation{"may-i-stop said yes, and now group " + *failed.begin() + " takes no command"};
}

std::string operator_scenario::find_alarm() {
  for (const auto key : cluster_.running()) {
    const auto machine = "machine " + std::to_string(key);
    auto& node = cluster_.node_of(key);
    const auto summary = node.view().health->summarize();
    if (!node.pages().is_ready())
      return machine + " isn't ready: " + node.parts().reports->unready.repair_reason();
    if (!summary.is_complete || !summary.catalog || summary.catalog->health != health_state::well)
      return machine + " calls the catalog " + describe_verdict(summary.catalog);
    for (const auto& group : clients_.groups())
      if (const auto verdict = verdict_on(key, group);
          !verdict || verdict->health != health_state::well)
        return std::string{machine}.append(" calls group " + group + " "
                                           + describe_verdict(verdict));
    if (!cluster_.catalog(key).all()->reservations.empty())
      return "a stop is still reserved";
  }
  return {};
}

void operator_scenario::await_all_well() {
  std::string alarm;
  for (auto left = 120'000ms; left > 0ms; left -= 250ms) {
    cluster_.pass(alarm.empty() ? 1000ms : 250ms); // At first, until the nodes have asked again.
    alarm = find_alarm();
    if (alarm.empty())
      return clients_.check();
  }
  throw violation{"all faults have ended, but " + alarm};
}

} // namespace caucus::cluster_sim
