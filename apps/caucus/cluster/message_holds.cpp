#include "apps/caucus/cluster/message_holds.hpp"

#include "actors/shards/shard_names.hpp"
#include "apps/caucus/cluster/actor_stats.hpp"
#include "apps/caucus/cluster/cluster_info.hpp"
#include "apps/caucus/cluster/group_listing.hpp"
#include "base/printable.hpp"

#include <random>
#include <thread>

namespace caucus_tool {

namespace {

constexpr std::chrono::milliseconds hold_retry_timeout_max{20'000};
constexpr std::chrono::milliseconds hold_retry_pause{100};
constexpr int listings_max = 20;

bool is_closed(const json& group) { return string_field(group, "state") == "closed"; }

uint64_t random_hold_id() {
  std::random_device source;
  // Small enough to be exact as a double, as JSON needs.
  return (uint64_t{source()} << 20) + source();
}

} // namespace

message_holds::message_holds(const cluster_options& options, cluster_client& client,
                             std::set<std::string> left_out)
  : client_{client},
    left_out_{std::move(left_out)},
    timeout_{std::min(std::chrono::milliseconds{options.timeout_ms}, hold_retry_timeout_max)},
    id_{random_hold_id()} {}

message_holds::~message_holds() {
  // Stop when the remaining holds have expired anyway.
  const auto deadline = clock::now() + duration_.for_held_groups(held_.size());
  while (!held_.empty() && clock::now() < deadline)
    release_hold(held_.begin()->first);
}

bool message_holds::needs_hold(const json& group) const {
  const auto state = string_field(group, "state");
  return state != "lost" && state != "deleting" && state != "closed"
         && !left_out_.contains(string_field(group, "group"));
}

bool message_holds::are_messages_used(const node_response& cluster) {
  const auto stats = actor_stats::gather(client_, cluster);
  return std::ranges::any_of(
           stats.groups,
           [](const auto& entry) { return bool_field(entry.second, "is_delivering"); })
         || stats.has_unqueried_replicas;
}

json message_holds::hold_all() {
  const auto cluster = require_current_cluster_info(client_);
  auto listed = list_catalog_groups(client_, cluster);
  const auto is_shard = [](const json& group) {
    return caucus::parse_shard_name(string_field(group, "group")).has_value();
  };
  is_needed_ = std::ranges::any_of(listed, is_shard) || are_messages_used(cluster);
  duration_ = hold_duration{listed.size()};
  renewals_ = renewal_schedule<clock>{duration_.pause_between_renewals(0)};
  for (int listings = 1; is_needed_; ++listings) {
    bool has_new = false;
    for (const auto& group : listed) {
      const auto encoded = string_field(group, "encoded");
      if (!needs_hold(group) || held_.contains(encoded))
        continue;
      has_new = true;
      if (request_hold(encoded, string_field(group, "group"), "hold-messages"))
        held_.emplace(encoded, string_field(group, "group"));
      renew_if_due();
    }
    if (!has_new)
      break;
    if (listings == listings_max)
      throw failure{1, "no backup: groups are created faster than their messages can be held"};
    // A new group may have received messages before their sender was held.
    listed = list_current_groups(client_);
  }
  return listed;
}

bool message_holds::request_hold(const std::string& encoded, const std::string& name,
                                 const char* verb) {
  const auto incomplete = "the backup is incomplete: group '" + caucus::printable(name) + "': ";
  const auto began_at = clock::now();
  const auto duration = duration_.for_held_groups(held_.size());
  for (;; std::this_thread::sleep_for(hold_retry_pause)) {
    const auto response = client_.post("/v1/groups/" + encoded + "/" + verb,
                                       {{"id", id_}, {"milliseconds", duration.count()}});
    if (response && bool_field(response->fields, "is_held")) {
      duration_.record_request(clock::now() - began_at);
      return true;
    }
    if (response)
      throw failure{1, incomplete
                         + "the hold on its messages has expired, or too many backups run; "
                           "try again"};
    if (response.reason().code == caucus::errc::no_such_group) {
      const auto listed = list_current_groups(client_);
      if (std::ranges::none_of(listed, [&](const json& group) {
            return string_field(group, "encoded") == encoded && needs_hold(group);
          }))
        return false;
    }
    if (clock::now() - began_at >= timeout_)
      throw failure{1, incomplete + "its messages can't be held: " + response.reason().what
                         + "; 'caucus why' says what the group needs"};
  }
}

void message_holds::renew_if_due() {
  renewals_.run_if_due([this] {
    // Computed first, because it must fit the duration that the first hold gets.
    const auto pause = duration_.pause_between_renewals(held_.size());
    for (const auto& [encoded, name] : held_)
      request_hold(encoded, name, "renew-hold");
    return pause;
  });
}

void message_holds::release(const json& group) {
  const auto held = held_.find(string_field(group, "encoded"));
  if (held == held_.end())
    return;
  if (!request_hold(held->first, held->second, "renew-hold"))
    throw failure{1, "the backup is incomplete: group '" + caucus::printable(held->second)
                       + "' was closed or deleted while it was copied; try again"};
  release_hold(held->first);
}

void message_holds::release_hold(const std::string& encoded) {
  // A failure is harmless, because the hold expires by itself.
  static_cast<void>(client_.post("/v1/groups/" + encoded + "/release-messages",
                                 {{"id", id_}, {"milliseconds", 0}}));
  held_.erase(held_.find(encoded));
}

void message_holds::check_closed(const json& listed) {
  if (!is_needed_ || std::ranges::none_of(listed, is_closed))
    return;
  std::set<std::string> closed;
  for (const auto& group : listed)
    if (is_closed(group))
      closed.insert(string_field(group, "encoded"));
  for (const auto& group : list_current_groups(client_))
    if (closed.contains(string_field(group, "encoded")) && needs_hold(group))
      throw failure{1, "the backup is incomplete: group '"
                         + caucus::printable(string_field(group, "group"))
                         + "' was opened meanwhile; try again"};
}

void message_holds::check_still_unneeded() {
  if (!is_needed_ && are_messages_used(require_cluster_info(client_)))
    throw failure{1,
                  "the backup is incomplete: groups have begun to exchange messages meanwhile, or "
                  "a node doesn't say whether they have; try again"};
}

} // namespace caucus_tool
