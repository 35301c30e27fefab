// What the nodes say about a group, put together: who is believed about whom.

#include "actors/admin/health/group_reports.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

constexpr int64_t asked_at_ms = 1'766'400'000'000;

/// Of one of three members, with this leader; 0: it knows none.
group_page page(uint64_t node, uint64_t leader) {
  group_page x{.status = {.group = "orders", .node = node, .role = "follower", .term = 4},
               .members = {.node = node, .term = 4, .is_member = true}};
  x.status.leader = x.members.leader = leader;
  x.reaches_leader = leader != 0;
  if (leader == node) {
    x.status.role = "leader";
    x.members.is_leader = true;
  }
  for (const uint64_t id : {1U, 2U, 3U})
    x.members.members.push_back({.node = id, .role = "voter", .match = 7, .is_active = true});
  return x;
}

/// Node 1 is asked, and all is well: node 2 leads.
group_reports reports() {
  group_reports x{.local_node = node_id{1}, .now_ms = asked_at_ms};
  for (const uint64_t id : {1U, 2U, 3U})
    x.pages.emplace(node_id{id}, page(id, 2));
  for (const uint64_t id : {2U, 3U})
    x.links[node_id{id}] = {.is_connected = true, .since_ms = asked_at_ms - 9000};
  return x;
}

void lose(group_reports& x, uint64_t id) {
  x.links[node_id{id}] = {.is_connected = false, .since_ms = asked_at_ms - 40'000};
  x.pages.insert_or_assign(node_id{id}, error{errc::unreachable, "isn't connected"});
}

void tell(group_reports& x, const group_page& told) {
  x.pages.insert_or_assign(node_id{told.members.node}, told);
}

voter_problem problem_of(const group_reports& x, uint64_t id) {
  const auto facts = x.facts();
  const auto found = facts.voters.find(node_id{id});
  return found == facts.voters.end() ? voter_problem::none : found->second.problem;
}

} // namespace

TEST_CASE("who was connected when the asked node failed may be silent by now") {
  auto x = reports();
  tell(x, page(1, 0));
  for (const uint64_t id : {2U, 3U}) {
    x.pages.insert_or_assign(node_id{id}, error{errc::unreachable, "Connection refused"});
    CHECK(problem_of(x, id) == voter_problem::disconnected);
  }
}

TEST_CASE("all is well if all say so") {
  const auto facts = reports().facts();
  CHECK(facts.leader == node_id{2});
  CHECK(facts.members.voters.size() == 3);
  CHECK(facts.voters.empty());
}

TEST_CASE("a leader that died a moment ago is none, whatever its followers still believe") {
  auto x = reports();
  lose(x, 2);
  for (const uint64_t id : {1U, 3U}) {
    auto follower = page(id, 2);
    follower.reaches_leader = false;
    tell(x, follower);
  }
  CHECK(x.facts().leader == node_id{});
  CHECK(problem_of(x, 2) == voter_problem::disconnected);
  CHECK(x.facts().voters.at(node_id{2}).since_ms == asked_at_ms - 40'000);
}

TEST_CASE("who hears the leader knows better who is there than who is asked") {
  auto x = reports();
  lose(x, 3);
  CHECK(problem_of(x, 3) == voter_problem::none); // The leader hears it.
  auto leader = page(2, 2);
  leader.members.members[2].is_active = false;
  tell(x, leader);
  CHECK(problem_of(x, 3) == voter_problem::disconnected);
  tell(x, page(3, 2));
  x.links[node_id{3}].is_connected = true;
  CHECK(problem_of(x, 3) == voter_problem::inactive_at_leader);
}

TEST_CASE("the asked node is cut off if another one follows a leader") {
  auto x = reports();
  lose(x, 2);
  tell(x, page(1, 0));
  CHECK(x.facts().leader == node_id{2});
  CHECK(problem_of(x, 1) == voter_problem::cut_off);
}

TEST_CASE("what a node says of itself counts: disk, lost directory, a replica that has stopped") {
  auto x = reports();
  auto full = page(3, 2);
  full.has_room = false;
  tell(x, full);
  CHECK(problem_of(x, 3) == voter_problem::disk_full);
  full.has_vote = false;
  tell(x, full);
  CHECK(problem_of(x, 3) == voter_problem::lost_data);
  full.status.role = "quarantined";
  full.members.fault = "machine_failed: no";
  tell(x, full);
  CHECK(problem_of(x, 3) == voter_problem::stopped);
  CHECK(x.facts().voters.at(node_id{3}).fault == replica_fault{errc::machine_failed, false, "no"});
}

TEST_CASE("why a connected node has no page says what is wrong there") {
  auto x = reports();
  x.pages.erase(node_id{2}); // Else the leader hears it.
  const auto with = [&](errc code) {
    x.pages.insert_or_assign(node_id{3}, error{code, "because"});
    return problem_of(x, 3);
  };
  CHECK(with(errc::no_such_group) == voter_problem::group_not_open);
  CHECK(with(errc::timeout) == voter_problem::unresponsive);
  CHECK(with(errc::wal_corrupt) == voter_problem::stopped);
  CHECK(with(errc::version_mismatch) == voter_problem::none); // An older release.
  x.is_placed = true;
  CHECK(with(errc::no_such_group) == voter_problem::replica_missing);
  x.links[node_id{3}] = {.is_connected = false, .since_ms = 1, .refusal = "two nodes 3?"};
  CHECK(with(errc::unreachable) == voter_problem::refused);
}

TEST_CASE("wiped nodes that don't have the group have lost its data") {
  auto x = reports();
  tell(x, page(1, 0));
  for (const uint64_t id : {2U, 3U}) {
    x.pages.insert_or_assign(node_id{id}, error{errc::no_such_group, "isn't open"});
    x.wiped.emplace(id);
  }
  CHECK(judge_health(x.facts()).finding == health_finding::majority_lost);
}

TEST_CASE("a leader whose machine doesn't answer is busy, and a waiting replica says for whom") {
  auto x = reports();
  auto leader = page(2, 2);
  leader.is_busy = true;
  tell(x, leader);
  CHECK(x.facts().is_leader_busy);
  for (const uint64_t id : {1U, 2U, 3U}) {
    auto waiting = page(id, 0);
    waiting.status.fault = "waits for node " + std::to_string(id);
    tell(x, waiting);
  }
  CHECK(x.facts().leaderless_reason == "waits for node 1"); // The asked one's word first.
}

TEST_CASE("the newest members are those of the leader, else of the newest configuration") {
  auto x = reports();
  auto newer = page(3, 2);
  newer.members.configuration = 9;
  newer.members.members.push_back({.node = 4, .role = "staging"});
  tell(x, newer);
  CHECK(x.most_current()->members.node == 2);
  x.pages.erase(node_id{2});
  CHECK(x.most_current()->members.node == 3);
  CHECK(x.facts().members.learners.contains(node_id{4}));
  x.pages.clear();
  CHECK(x.most_current() == nullptr);
  CHECK(x.facts().members.voters.empty());
}

TEST_CASE("a page is read as it was written, and both halves of a joint configuration") {
  auto x = page(2, 2);
  x.members.is_joint = true;
  x.members.members[0].role = "leaving";
  x.old_voters = {node_id{1}, node_id{2}};
  x.is_busy = true;
  x.has_room = false;
  x.status.machine = R"({"count":18446744073709551615})";
  const auto text = x.to_json();
  CHECK(text.find(R"("machine":{"count":18446744073709551615})") != std::string::npos);
  const auto read = group_page::read(text);
  REQUIRE(read.ok());
  CHECK(read->configuration() == x.configuration());
  CHECK(read->configuration().voters == std::set{node_id{2}, node_id{3}});
  CHECK(read->configuration().outgoing == x.old_voters);
  CHECK(read->is_busy);
  CHECK_FALSE(read->has_room);
  CHECK(read->members.is_leader);
  x.status.machine = "no JSON \"at\" all";
  CHECK(group_page::read(x.to_json()).ok());
  CHECK_FALSE(group_page::read("{}").ok());
  CHECK_FALSE(group_page::read("<html>").ok());
}

TEST_CASE("only the leader's page says how far each member is") {
  auto own = page(1, 2);
  for (auto& member : own.members.members) {
    member.match = 0;
    member.is_active = false;
  }
  own.copy_progress_from(page(2, 2));
  CHECK(own.members.members[2].match == 7);
  CHECK(own.members.members[2].is_active);
}

} // namespace caucus::testing
