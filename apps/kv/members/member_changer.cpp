#include "apps/kv/members/member_changer.hpp"

#include "apps/kv/members/allowed_peers.hpp"
#include "apps/kv/members/await_answer.hpp"
#include "apps/kv/members/catalog_role.hpp"
#include "apps/kv/members/founders.hpp"
#include "caucus/port_policy.hpp"

#include <algorithm>
#include <random>
#include <thread>

namespace kv {

namespace {

/// How long an answer waits for what follows a change. etcdctl gives up after five seconds.
constexpr std::chrono::seconds member_change_aftermath{3};

uint64_t random_member_id() {
  std::random_device source;
  return member_id_from(std::uniform_int_distribution<uint64_t>{}(source));
}

bool requires_tls(const url_list& urls) {
  return std::ranges::all_of(urls, [](const std::string& url) { return url.starts_with("https"); });
}

bool is_committed_change(const caucus::outcome& outcome) {
  return outcome.kind == caucus::outcome_kind::committed;
}

member_answer refused_member_change(const api_error& error) { return {.error = error}; }

} // namespace

member_answer member_changer::add(url_list urls, bool as_learner) {
  if (const auto error = check_peer_urls(urls))
    return refused_member_change(*error);
  std::ranges::sort(urls);
  return repeat([&] { return try_add(urls, as_learner); });
}

member_answer member_changer::promote(uint64_t id) {
  return repeat([&] { return try_promote(id); });
}

member_answer member_changer::remove(uint64_t id) {
  return repeat([&] { return try_remove(id); });
}

member_answer member_changer::update(uint64_t id, const url_list& urls) {
  if (const auto error = check_peer_urls(urls))
    return refused_member_change(*error);
  return repeat([&] { return try_update(id, urls); });
}

member_answer member_changer::move_leader(uint64_t target) {
  if (!read_local_members() || !group_.is_leader)
    return refused_member_change(member_not_leader);
  if (target == group_.node)
    return {};
  if (target == 0) // The group would choose a target itself.
    return refused_member_change(bad_leader_transferee);
  const auto outcome = await_answer<caucus::outcome>(deps_.group, time_left(),
                                                     caucus::transfer_leadership{.target = target})
                         .value_or(caucus::outcome{});
  if (is_committed_change(outcome))
    return {};
  if (outcome.reason == caucus::errc::not_leader)
    return refused_member_change(member_not_leader);
  if (outcome.reason == caucus::errc::invalid_target)
    return refused_member_change(bad_leader_transferee);
  return refused_member_change({2, "etcdserver: request timed out, leader transfer took too long"});
}

member_answer member_changer::repeat(const std::function<attempt_result()>& attempt) {
  do {
    if (!read_state())
      return refused_member_change(no_leader);
    if (auto answer = attempt())
      return *std::move(answer);
  } while (pause(deadline_));
  return refused_member_change(timed_out);
}

member_changer::attempt_result member_changer::try_add(const url_list& urls, bool as_learner) {
  if (!read_leaders_members())
    return std::nullopt;
  if (const auto error = check_add(members(), urls, as_learner, deps_.learners_max))
    return refused_member_change(*error);
  // The record comes first, so that nobody sees the member without it.
  const member_record record{.id = random_member_id(), .peer_urls = urls};
  if (!write_record(record))
    return std::nullopt;
  const auto address = to_string(*peer_address_of(urls));
  using kind = caucus::member_change_kind;
  const auto outcome = change({as_learner ? kind::add_learner : kind::add, record.id, address});
  if (outcome.kind == caucus::outcome_kind::not_executed)
    await_answer<change_answer>(deps_.store, time_left(), forget_atom_v, record.id);
  if (!is_committed_change(outcome))
    return failure_of(outcome);
  group_.members.push_back({record.id, address, as_learner ? "learner" : "staging"});
  std::ranges::sort(group_.members, {}, &caucus::member_info::node);
  about_.members[record.id] = record;
  forget_strangers();
  return member_answer{.members = members(), .added = record.id};
}

member_changer::attempt_result member_changer::try_promote(uint64_t id) {
  if (!read_leaders_members())
    return std::nullopt;
  if (const auto error = check_promote(members(), id, group_.leader))
    return refused_member_change(*error);
  const auto outcome = change({caucus::member_change_kind::promote, id});
  return is_committed_change(outcome) ? await_vote(id) : failure_of(outcome);
}

/// The leader makes the member a voter in a second step, unless it has fallen behind or stopped.
member_changer::attempt_result member_changer::await_vote(uint64_t id) {
  const auto undo_at = clock::now() + member_change_aftermath;
  do {
    if (!read_local_members())
      break;
    const auto member = std::ranges::find(group_.members, id, &caucus::member_info::node);
    if (member == group_.members.end())
      return refused_member_change(member_not_found);
    if (member->role == "voter")
      return member_answer{.members = members()};
    if (clock::now() >= undo_at
        && is_committed_change(change({caucus::member_change_kind::demote, id})))
      return refused_member_change(learner_not_ready);
  } while (pause(deadline_));
  return refused_member_change(timed_out);
}

member_changer::attempt_result member_changer::try_remove(uint64_t id) {
  if (const auto error = check_remove(members(), id))
    return refused_member_change(*error);
  const auto outcome = change({caucus::member_change_kind::remove, id});
  if (outcome.reason == caucus::errc::invalid_change) // The others haven't caught up yet.
    return refused_member_change(too_few_started);
  if (!is_committed_change(outcome))
    return failure_of(outcome);
  std::erase_if(group_.members, [id](const auto& member) { return member.node == id; });
  if (id != group_.node)
    forget_strangers();
  // Tools stop the member as soon as they have the answer.
  const auto until = std::min(deadline_, clock::now() + member_change_aftermath);
  while (is_needed_by_catalog(deps_.node, id) && pause(until)) {
  }
  return member_answer{.members = members()};
}

member_changer::attempt_result member_changer::try_update(uint64_t id, const url_list& urls) {
  if (const auto error = check_update(members(), id, urls))
    return refused_member_change(*error);
  if (are_members_known_by_host()) {
    if (!read_leaders_members())
      return std::nullopt;
    if (const auto error = check_new_host(members(), id, urls))
      return refused_member_change(*error);
  }
  auto record = find_member(members(), id)->record;
  if (requires_tls(urls) && !requires_tls(record.peer_urls) && !do_others_accept_tls(id))
    return refused_member_change(peers_lack_tls);
  record.peer_urls = urls;
  auto& member = *std::ranges::find(group_.members, id, &caucus::member_info::node);
  if (const auto address = to_string(*peer_address_of(urls)); address != member.address) {
    const auto outcome = change({caucus::member_change_kind::update, id, address});
    if (!is_committed_change(outcome))
      return failure_of(outcome);
    member.address = address;
  }
  if (!write_record(record))
    return std::nullopt;
  about_.members[id] = std::move(record);
  return member_answer{.members = members()};
}

bool member_changer::do_others_accept_tls(uint64_t id) const {
  auto strict = deps_.options;
  strict.tls_optional = false;
  const auto client = caucus::peer_client::open(strict, peer_timeout);
  // All are asked, because a member's URL may say https before it has been restarted with its
  // files.
  return std::ranges::all_of(members(), [&](const listed_member& other) {
    const auto address = peer_address_of(other.record.peer_urls);
    return other.record.id == id || !other.has_started()
           || (!strict.tls_cert.empty() && client && address
               && client->members_at(*address, group_name).ok());
  });
}

bool member_changer::are_members_known_by_host() const {
  const auto& options = deps_.options;
  return options.port_policy && options.port_policy->is_restricted() && !options.tls_requires_role
         && !options.tls_optional && !lists_allowed_peers(options);
}

bool member_changer::read_state() {
  auto about = await_answer<store_about>(deps_.store, time_left(), about_atom_v);
  if (!about)
    return false;
  about_ = *std::move(about);
  return read_local_members();
}

bool member_changer::read_local_members() {
  auto group =
    await_answer<caucus::group_members>(deps_.group, time_left(), caucus::members_request{});
  if (!group)
    return false;
  group_ = *std::move(group);
  return true;
}

bool member_changer::read_leaders_members() {
  if (group_.is_leader)
    return true;
  const auto leader = std::ranges::find(group_.members, group_.leader, &caucus::member_info::node);
  if (leader == group_.members.end())
    return false;
  const auto address = caucus::parse_endpoint(leader->address);
  const auto client = caucus::peer_client::open(deps_.options, peer_timeout);
  if (!address || !client)
    return false;
  auto group = client->members_at(*address, group_name);
  if (!group || !group->is_leader || group->node != group_.leader
      || group->configuration != group_.configuration)
    return false;
  group_.members = std::move(group->members);
  return true;
}

bool member_changer::write_record(const member_record& record) {
  const auto answer = await_answer<change_answer>(deps_.store, time_left(), record);
  return answer && answer->error == store_error::none;
}

caucus::outcome member_changer::change(caucus::member_change wanted) {
  const caucus::change_members request{.changes = {std::move(wanted)},
                                       .expected_configuration = group_.configuration,
                                       .timeout_ms = static_cast<uint64_t>(time_left().count())};
  return await_answer<caucus::outcome>(deps_.group, time_left(), request)
    .value_or(caucus::outcome{});
}

member_changer::attempt_result member_changer::failure_of(const caucus::outcome& outcome) {
  if (outcome.kind == caucus::outcome_kind::unknown)
    return refused_member_change(timed_out);
  switch (outcome.reason) {
    case caucus::errc::change_without_majority: return refused_member_change(unhealthy_cluster);
    // The checks have left only one cause: an address that no record shows.
    case caucus::errc::invalid_change: return refused_member_change(peer_urls_exist);
    case caucus::errc::not_member: return refused_member_change(not_serving);
    case caucus::errc::stopping: return refused_member_change(stopping);
    default: return std::nullopt;
  }
}

/// An addition that has written one of these records expects a configuration that this change has
/// replaced, so it can't take effect any more.
void member_changer::forget_strangers() {
  for (const auto& [id, record] : about_.members)
    if (std::ranges::count(group_.members, id, &caucus::member_info::node) == 0
        && !await_answer<change_answer>(deps_.store, std::chrono::seconds{1}, forget_atom_v, id))
      return; // The next change forgets the rest.
}

bool member_changer::pause(clock::time_point until) {
  if (clock::now() >= until)
    return false;
  std::this_thread::sleep_for(std::chrono::milliseconds{20});
  return true;
}

std::chrono::milliseconds member_changer::time_left() const {
  return std::max(std::chrono::ceil<std::chrono::milliseconds>(deadline_ - clock::now()),
                  std::chrono::milliseconds{100});
}

} // namespace kv
