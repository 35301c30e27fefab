#pragma once

#include "caucus/actor.hpp"
#include "caucus/options.hpp"
#include "caucus/simulated_cluster.hpp"

#include <doctest/doctest.h>
#include <sstream>

namespace class_tests {

using namespace std::chrono_literals;
using caucus::testing::simulated_cluster;
using notes = std::vector<std::string>;

struct statement {
  int64_t cents = 0;
  notes lines{};

  static void define(caucus::fields<statement>& type) {
    type.name("statement").field<&statement::cents>("cents").field<&statement::lines>("lines");
  }
};

struct purse {
  int64_t cents = 0;
  notes lines;

  int64_t add(int64_t amount) { return cents += amount; }
  void note(const std::string& text) { lines.push_back(text); }
  /// Does all that a command can do before it checks the balance.
  caucus::reply<int64_t> pay(caucus::call& call, const std::string& to, int64_t amount) {
    cents -= amount;
    call.tell<&purse::add>(to, amount);
    call.timer("alarm").after<&purse::note>(1s, "paid");
    if (cents < 0)
      return caucus::refusal{"low_balance", "the balance is too low", 402};
    return cents;
  }
  void collect(caucus::call& call, const std::string& from, int64_t amount) {
    call.ask<&purse::pay>(from, call.name(), amount)
      .then<&purse::collected>(from)
      .or_else<&purse::declined>(from);
  }
  void collected(const std::string& from, int64_t left) {
    note(from + " has " + std::to_string(left));
  }
  void declined(const std::string& from, const caucus::refusal& why) {
    note(from + ": " + why.code + " " + std::to_string(why.status) + " " + why.message);
  }
  void fund_group(caucus::call& call, const std::string& group) {
    call.tell<&purse::add>(caucus::group_address{group}, 7);
  }
  caucus::reply<statement> show(const caucus::call& call) const {
    if (!call.exists())
      return caucus::not_found();
    return statement{cents, lines};
  }

  void remind(caucus::call& call, std::chrono::seconds delay, const std::string& text) {
    call.timer("alarm").at<&purse::note>(call.time() + delay, text);
  }
  void repeat(caucus::call& call, std::chrono::seconds period) {
    call.timer("alarm").every<&purse::tick>(period);
  }
  caucus::reply<void> tick(caucus::call& call) {
    if (++cents <= 0)
      return caucus::refusal{"in_debt"};
    if (cents == 1000)
      silence(call);
    return {};
  }
  void wake_at(caucus::call& call, std::chrono::minutes time_of_day) {
    call.timer("alarm").daily<&purse::note_minute>(time_of_day);
  }
  void note_minute(const caucus::call& call) {
    note(std::to_string(call.time().time_since_epoch() % 24h / 1min));
  }
  void silence(caucus::call& call) { call.timer("alarm").cancel(); }
  void close(caucus::call& call) { call.erase(); }

  static void define(caucus::kind<purse>& kind) {
    kind.name("purse").shards(2).field<&purse::cents>("cents").field<&purse::lines>("lines");
    kind.message<&purse::show>("show-the-whole-statement");
    kind.message<&purse::add>("add");
    kind.message<&purse::note>("note");
    kind.message<&purse::pay>("pay");
    kind.message<&purse::collect>("collect");
    kind.message<&purse::collected>("collected");
    kind.message<&purse::declined>("declined");
    kind.message<&purse::fund_group>("fund_group");
    kind.message<&purse::remind>("remind");
    kind.message<&purse::repeat>("repeat");
    kind.message<&purse::tick>("tick");
    kind.message<&purse::wake_at>("wake_at");
    kind.message<&purse::note_minute>("note_minute");
    kind.message<&purse::silence>("silence");
    kind.message<&purse::close>("close");
  }
};

inline statement show(const caucus::actor_ref<purse>& actor) { return *actor.call<&purse::show>(); }

/// Frequent snapshots, and replicas that compare their states.
inline caucus::testing::cluster_options strict(uint64_t seed = 1) {
  return {.seed = seed, .adjust = [](caucus::node_options& options) {
            options.snapshot_entries = 20;
            options.compare_entries = 5;
          }};
}

inline void crash_all(simulated_cluster& cluster) {
  for (const uint64_t id : {1U, 2U, 3U})
    cluster.crash(id);
  for (const uint64_t id : {1U, 2U, 3U})
    cluster.start(id);
}

struct purses {
  purses() {
    cluster.offer_actors<purse>();
    cluster.spawn_replicated<purse>("own");
  }

  /// "own" is a group, and all others are named actors.
  caucus::actor_ref<purse> actor(const std::string& name, uint64_t node = 1) {
    return name == "own" ? cluster.group<purse>(name, node) : cluster.actor<purse>(name, node);
  }

  simulated_cluster cluster{strict()};
};

} // namespace class_tests
