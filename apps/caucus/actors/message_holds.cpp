#include "apps/caucus/actors/message_holds.hpp"

#include "actors/messages/shard_names.hpp"
#include "apps/caucus/actors/actor_stats.hpp"
#include "apps/caucus/cluster/group_pages.hpp"
#include "apps/caucus/text/printable.hpp"
#include "base/feature_level.hpp"

#include <random>
#include <thread>

namespace caucus_tool {

namespace {

constexpr std::chrono::milliseconds hold_duration_min{15'000};
/// Renewing all holds must take a small part of their duration.
constexpr std::chrono::milliseconds hold_duration_per_group{30};
constexpr std::chrono::milliseconds hold_attempts_max{20'000};
constexpr std::chrono::milliseconds hold_retry_pause{100};
constexpr int listings_max = 20;

bool is_closed(const json& group) { return text_of(group, "state") == "closed"; }

bool needs_hold(const json& group) {
  const auto state = text_of(group, "state");
  return state != "lost" && state != "deleting" && state != "closed";
}

uint64_t random_hold_id() {
  std::random_device source;
  return (uint64_t{source()} << 20) + source(); // Fits into any JSON number.
}

} // namespace

message_holds::message_holds(const cluster_line& x, cluster_client& nodes)
  : nodes_{nodes},
    timeout_{std::min(std::chrono::milliseconds{x.timeout_ms}, hold_attempts_max)},
    id_{random_hold_id()} {}

message_holds::~message_holds() {
  // After their duration they have expired anyway.
  for (const auto until = clock::now() + duration_; !held_.empty() && clock::now() < until;)
    end(held_.begin()->first);
}

json message_holds::list_groups() {
  const auto cluster = or_fail(nodes_.get("/v1/cluster?fresh=true"));
  return list_of(or_fail(groups_of_cluster(nodes_, cluster.from)).fields, "groups");
}

bool message_holds::are_messages_used() {
  const auto stats = actor_stats::gather(nodes_);
  return std::ranges::any_of(stats.groups,
                             [](const auto& x) { return truth_of(x.second, "is_delivering"); })
         || (stats.has_unasked_replicas
             && stats.feature_level >= caucus::feature_level::named_actors);
}

json message_holds::hold_all() {
  auto listed = list_groups();
  const auto is_shard = [](const json& x) {
    return caucus::parse_shard_name(text_of(x, "group")).has_value();
  };
  is_needed_ = std::ranges::any_of(listed, is_shard) || are_messages_used();
  duration_ = hold_duration_min + hold_duration_per_group * listed.size();
  renewed_at_ = clock::now();
  for (int listings = 1; is_needed_; ++listings) {
    bool has_new = false;
    for (const auto& group : listed) {
      const auto encoded = text_of(group, "encoded");
      if (!needs_hold(group) || held_.contains(encoded))
        continue;
      has_new = true;
      if (change(encoded, text_of(group, "group"), "hold-messages"))
        held_.emplace(encoded, text_of(group, "group"));
      renew_if_due();
    }
    if (!has_new)
      break;
    if (listings == listings_max)
      throw failure{1, "no backup: groups are created faster than their messages can be held"};
    listed = list_groups(); // A new group may have taken messages before their sender was held.
  }
  return listed;
}

bool message_holds::change(const std::string& encoded, const std::string& name, const char* verb) {
  const auto incomplete = "the backup is incomplete: group '" + printable(name) + "': ";
  for (const auto until = clock::now() + timeout_;; std::this_thread::sleep_for(hold_retry_pause)) {
    const auto answer = nodes_.post("/v1/groups/" + encoded + "/" + verb,
                                    {{"id", id_}, {"milliseconds", duration_.count()}});
    if (answer && truth_of(answer->fields, "is_held"))
      return true;
    if (answer)
      throw failure{1, incomplete
                         + "the hold on its messages has expired, or too many backups run; "
                           "try again"};
    if (answer.reason().code == caucus::errc::no_such_group) {
      const auto listed = list_groups();
      if (std::ranges::none_of(listed, [&](const json& x) {
            return text_of(x, "encoded") == encoded && needs_hold(x);
          }))
        return false;
    }
    if (clock::now() >= until)
      throw failure{1, incomplete + "its messages can't be held: " + answer.reason().what};
  }
}

void message_holds::renew_if_due() {
  if (clock::now() - renewed_at_ < duration_ / 4)
    return;
  renewed_at_ = clock::now();
  for (const auto& [encoded, name] : held_)
    change(encoded, name, "renew-hold");
}

void message_holds::release(const json& group) {
  const auto held = held_.find(text_of(group, "encoded"));
  if (held == held_.end())
    return;
  if (!change(held->first, held->second, "renew-hold"))
    throw failure{1, "the backup is incomplete: group '" + printable(held->second)
                       + "' was closed or deleted while it was copied; try again"};
  end(held->first);
}

void message_holds::end(const std::string& encoded) {
  // If this fails, the hold only lasts until it expires.
  static_cast<void>(
    nodes_.post("/v1/groups/" + encoded + "/release-messages", {{"id", id_}, {"milliseconds", 0}}));
  held_.erase(held_.find(encoded));
}

void message_holds::check_closed(const json& listed) {
  if (!is_needed_ || std::ranges::none_of(listed, is_closed))
    return;
  std::set<std::string> closed;
  for (const auto& group : listed)
    if (is_closed(group))
      closed.insert(text_of(group, "encoded"));
  for (const auto& group : list_groups())
    if (closed.contains(text_of(group, "encoded")) && needs_hold(group))
      throw failure{1, "the backup is incomplete: group '" + printable(text_of(group, "group"))
                         + "' was opened meanwhile; try again"};
}

void message_holds::check_unneeded() {
  if (!is_needed_ && are_messages_used())
    throw failure{1,
                  "the backup is incomplete: groups have begun to exchange messages meanwhile, or "
                  "a node doesn't say whether they have; try again"};
}

} // namespace caucus_tool
