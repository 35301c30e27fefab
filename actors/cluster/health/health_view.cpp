#include "actors/cluster/health/health_view.hpp"

#include "actors/cluster/health/member_reader.hpp"
#include "actors/cluster/rules/group_health.hpp"

#include <algorithm>

namespace caucus::cluster {

health_view::health_view(node_id self, int64_t now_ms, const health_evidence& evidence,
                         const catalog_copy& catalog)
  : self_{self},
    now_ms_{now_ms},
    evidence_{evidence},
    catalog_{catalog},
    nodes_{catalog.all()},
    status_{catalog.status()} {
  const auto of_catalog = facts_of(std::string{directory_name});
  has_catalog_majority_ =
    !of_catalog || judge_health(*of_catalog).health < health_state::unavailable;
}

std::set<std::string> health_view::all_names() const {
  std::set<std::string> names{std::string{directory_name}};
  catalog_.for_each(
    [&](const std::string& name, const group_record&) { add_with_sibling_shards(name, names); });
  for (const auto& group : evidence_.groups())
    names.insert(group.first);
  return names;
}

bool health_view::is_open_anywhere(const std::string& name) const {
  return std::ranges::any_of(evidence_.reports_of(name), [this](const auto& report) {
    return evidence_.host_of(report.first).is_reporting()
           && (report.second.is_open || report.second.has_failed());
  });
}

bool health_view::are_all_reporting(const group_record& record) const {
  return std::ranges::all_of(record.places, [this](const place& at) {
    return evidence_.host_of(node_id{at.node}).is_reporting();
  });
}

uint64_t health_view::count_hosts(const std::string& kind) const {
  return static_cast<uint64_t>(std::ranges::count_if(nodes_->nodes, [&](const auto& node) {
    return node.second.stays() && !node.second.is_expected()
           && (kind.empty() || node.second.kinds.contains(kind));
  }));
}

group_standing health_view::standing_of(const std::string& name, const group_record& record) const {
  if (!is_placed(record.generation))
    return group_standing::running;
  if (record.state == group_state::deleting)
    return group_standing::deleting;
  if (record.history.phase == group_phase::importing)
    return group_standing::importing;
  if (record.places.empty() || is_lost(*nodes_, record))
    return group_standing::lost;
  const auto offers = [kind = kind_of(name)](const auto& node) {
    return node.second.state == node_state::joining || node.second.kinds.contains(kind);
  };
  if (record.state != group_state::open)
    return group_standing::closed;
  if (std::ranges::none_of(nodes_->nodes, offers) && !is_open_anywhere(name))
    return group_standing::not_offered;
  return record.history.phase == group_phase::founding && !has_catalog_majority_
           ? group_standing::unmarked
           : group_standing::running;
}

group_facts health_view::gather(const std::string& name, const group_record* record,
                                group_origin origin, group_standing standing) const {
  group_facts facts{.local_node = self_, .now_ms = now_ms_, .origin = origin, .standing = standing};
  member_reader{evidence_, *nodes_, name, record}.fill(facts);
  // A replica that has lost its disk is a learner until it has caught up.
  facts.voters_meant = facts.members.voters.size() + facts.members.staging.size();
  if (origin == group_origin::catalog)
    facts.voters_meant = std::max(facts.voters_meant, std::min<uint64_t>(count_hosts(""), 3));
  if (origin == group_origin::placed && record != nullptr)
    facts.voters_meant =
      std::min(record->replicas, std::max(facts.voters_meant, count_hosts(kind_of(name))));
  return facts;
}

std::optional<group_facts> health_view::facts_without_record(const std::string& name) const {
  if (const auto shard = parse_shard_name(name);
      shard && status_->is_loaded && shard->count == catalog_.shard_count(kind_of(name)))
    return group_facts{.local_node = self_,
                       .now_ms = now_ms_,
                       .origin = group_origin::placed,
                       .standing = group_standing::missing};
  if (!is_open_anywhere(name))
    return std::nullopt;
  const auto generation = evidence_.reports_of(name).front().second.generation;
  const auto origin = name == directory_name  ? group_origin::catalog
                      : is_placed(generation) ? group_origin::placed
                                              : group_origin::program;
  auto facts = gather(name, nullptr, origin, group_standing::running);
  // The last replicas of a deleted group are about to go.
  const bool is_deleted = origin == group_origin::placed && facts.leader == node_id{}
                          && status_->is_fresh() && directory_mark_of(generation) == status_->mark
                          && !nodes_->may_have_lost(generation);
  return is_deleted ? std::nullopt : std::optional{std::move(facts)};
}

std::optional<group_facts> health_view::facts_of(const std::string& name) const {
  const auto record = catalog_.find(name);
  if (!record)
    return facts_without_record(name);
  const auto origin = is_placed(record->generation) ? group_origin::placed : group_origin::program;
  // The catalog keeps the record of a group that the programs no longer open.
  if (origin == group_origin::program && are_all_reporting(*record) && !is_open_anywhere(name))
    return std::nullopt;
  auto facts = gather(name, record.get(), origin, standing_of(name, *record));
  if (facts.standing == group_standing::deleting)
    facts.standing_reason = describe_deletion(*nodes_, name, *record);
  else if (facts.standing == group_standing::lost)
    facts.standing_reason = describe_loss(*nodes_, name, *record);
  return facts;
}

} // namespace caucus::cluster
