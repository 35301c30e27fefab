#include "actors/cluster/replicas/kind_founder.hpp"

namespace caucus::cluster {

namespace {

constexpr auto after_recovery_text =
  "since the catalog was recovered, a new kind waits until all nodes are connected";
/// While a cluster starts, a kind waits for so many election timeouts without a warning.
constexpr int64_t unremarkable_timeouts = 8;

} // namespace

kind_founder::behavior_type kind_founder::make_behavior() {
  return {[this](shards_awaited& x) -> replies<uint64_t> {
            const auto timeout_ms = static_cast<int64_t>(context_.node.options.proposal_timeout_ms);
            waiting_.push_back(
              {std::move(x.kind), now_ns() + timeout_ms * 1'000'000, responder<uint64_t>()});
            answer_waiting();
            return later<uint64_t>();
          },
          [this](shards_wanted& x) {
            const auto kind = kind_of(x.command.name);
            wanted_.try_emplace(kind, wanted_kind{std::move(x.command), now_ns()});
          },
          [this](cluster_tick) {
            create_missing();
            answer_waiting();
          }};
}

void kind_founder::create_missing() {
  if (!context_.copy->status()->is_fresh())
    return;
  // Once only: shards that an operator deletes don't come back before the program's next start.
  std::erase_if(wanted_, [this](const auto& x) { return is_created(x.first); });
  const bool may_create = !wanted_.empty() && !may_lack_shards();
  for (auto& [kind, x] : wanted_)
    if (may_create && !x.is_sent && !expects_offers(kind, x))
      create(kind, x);
    else if (!may_create && now_ns() - x.since_ns > context_.timeouts_ns(unremarkable_timeouts))
      note_obstacle(kind, x, after_recovery_text);
}

bool kind_founder::is_created(const std::string& kind) const {
  const auto count = context_.copy->shard_count(kind);
  const auto present = context_.copy->list(shard_prefix(kind), "", count).size();
  if (present < count)
    context_.node.log().warning("event=shards_missing kind=" + kind
                                + " missing=" + std::to_string(count - present)
                                + " action=\"restore them, or begin them empty\"");
  return count != 0;
}

void kind_founder::note_obstacle(const std::string& kind, wanted_kind& x, const std::string& why) {
  if (std::exchange(x.obstacle, why) != why)
    context_.node.log().warning("event=kind_not_created kind=" + kind + " reason=\"" + why + "\"");
}

bool kind_founder::may_lack_shards() {
  constexpr int64_t reporting_timeouts = 5;
  const auto all = context_.copy->all();
  if (all->skipped.empty())
    return false;
  const auto is_away = [&](const auto& x) {
    return !all->is_gone(x.first) && !is_alive(context_.peers, x.first);
  };
  if (!context_.can_reach_catalog() || std::ranges::any_of(all->nodes, is_away))
    all_connected_since_ns_ = 0;
  else if (all_connected_since_ns_ == 0)
    all_connected_since_ns_ = now_ns();
  // New shards would hide the old ones, which the catalog adopts once their nodes report them.
  const auto is_unknown = [&](const auto& x) {
    return x->is_shard && !context_.copy->find(x->group);
  };
  const auto gauges = context_.reports.actors->all();
  return all_connected_since_ns_ == 0 || std::ranges::any_of(gauges, is_unknown)
         || now_ns() - all_connected_since_ns_ < context_.timeouts_ns(reporting_timeouts);
}

bool kind_founder::expects_offers(const std::string& kind, const wanted_kind& x) {
  const auto all = context_.copy->all();
  return now_ns() - x.since_ns < context_.timeouts_ns(3)
         && std::ranges::any_of(all->nodes, [&](const auto& node) {
              return node.second.stays() && !node.second.kinds.contains(kind);
            });
}

void kind_founder::create(const std::string& kind, wanted_kind& x) {
  x.is_sent = true;
  ask<uint64_t>(context_.client, catalog_request{x.command, context_.timeouts_ns(3)},
                [this, kind](const result<uint64_t>& answer) {
                  const auto found = wanted_.find(kind);
                  if (found == wanted_.end())
                    return answer_waiting();
                  found->second.is_sent = false;
                  if (answer)
                    return answer_waiting();
                  note_obstacle(kind, found->second, answer.reason().what);
                });
}

void kind_founder::answer_waiting() {
  for (auto& x : std::exchange(waiting_, {})) {
    const auto count =
      context_.copy->status()->is_loaded ? context_.copy->shard_count(x.kind) : uint32_t{0};
    if (count != 0)
      x.done(uint64_t{count});
    else if (now_ns() >= x.deadline_ns)
      x.done(error{errc::no_such_group, why_missing(x.kind)});
    else
      waiting_.push_back(std::move(x));
  }
}

std::string kind_founder::why_missing(const std::string& kind) const {
  const auto missing = "this node knows no named actors of the kind '" + kind + "': ";
  const auto wanted = wanted_.find(kind);
  if (!context_.can_reach_catalog())
    return missing + "it can't read the cluster's catalog (see caucus nodes)";
  if (wanted != wanted_.end() && !wanted->second.obstacle.empty())
    return missing + wanted->second.obstacle;
  return missing + "enough nodes must call offer_actors (caucus nodes lists their kinds)";
}

} // namespace caucus::cluster
