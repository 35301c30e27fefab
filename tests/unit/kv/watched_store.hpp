#pragma once

#include "apps/kv/watch/watch_hub.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <caf/send.hpp>
#include <caucus/reading.hpp>
#include <doctest/doctest.h>

namespace kv {

/// A node that always has a leader.
class led_node final : public cluster_view {
public:
  [[nodiscard]] answer_origin origin() const override { return {}; }
  [[nodiscard]] uint64_t leader() const override { return 1; }
  [[nodiscard]] bool is_leaderless() const override { return false; }
  [[nodiscard]] uint64_t commit() const override { return 1; }
  [[nodiscard]] std::vector<member> members() const override { return {}; }
};

/// The client of a stream, which keeps all that it is sent.
class recording_sink final : public watch_sink {
public:
  std::vector<watch_reply> messages;
  bool hangs = false;

  size_t write(const watch_reply& x) override {
    if (is_over_)
      return 0;
    messages.push_back(x);
    for (const auto& one : x.events)
      waiting_ += hangs ? bytes_of(*one.now) : 0;
    return waiting_;
  }
  [[nodiscard]] size_t waiting_bytes() const override { return waiting_; }
  void disconnect() override {
    is_over_ = true;
    go_on();
  }
  void refuse(const refusal& /*why*/) override { disconnect(); }
  void on_progress(std::function<void()> run) override { progress_ = std::move(run); }
  [[nodiscard]] bool is_over() const override { return is_over_; }

  /// Takes all that waits.
  void go_on() {
    waiting_ = 0;
    if (const auto run = is_over_ ? std::exchange(progress_, nullptr) : progress_)
      run();
  }
  /// Of all events.
  [[nodiscard]] std::vector<int64_t> revisions() const {
    std::vector<int64_t> all;
    for (const auto& x : messages)
      for (const auto& one : x.events)
        all.push_back(one.now->modified);
    return all;
  }
  [[nodiscard]] size_t canceled() const {
    return static_cast<size_t>(
      std::count_if(messages.begin(), messages.end(), [](const auto& x) { return x.is_canceled; }));
  }

private:
  std::function<void()> progress_;
  size_t waiting_ = 0;
  bool is_over_ = false;
};

/// Three nodes of the store in virtual time, each with a hub for watches.
class watched_store {
public:
  caucus::testing::virtual_cluster nodes;

  explicit watched_store(const store_limits& limits, const watch_limits& of_hubs = {},
                         uint64_t seed = 1)
    : nodes{{.seed = seed, .adjust = [](auto& x) { x.snapshot_entries = 60; }}}, of_hubs_{of_hubs} {
    nodes.start_all();
    for (uint64_t id = 1; id <= 3; ++id)
      open(id);
    tell(limits);
    tell(adopt_rules{.founding = 1, .election_ms = 1000});
  }
  ~watched_store() {
    while (!hubs_.empty())
      close(hubs_.begin()->first);
    nodes.settle();
  }
  watched_store(const watched_store&) = delete;
  watched_store& operator=(const watched_store&) = delete;

  void crash(uint64_t id) {
    close(id);
    nodes.crash(id);
  }
  void start(uint64_t id) {
    REQUIRE(nodes.start(id).ok());
    open(id);
  }

  /// Doesn't wait for the answer.
  template <class... Ts>
  void send(Ts... request) {
    caf::anon_send(stores_.begin()->second, std::move(request)...);
  }
  template <class Answer, class... Ts>
  Answer ask(Ts... request) {
    const auto answer = std::make_shared<std::optional<Answer>>();
    nodes.system().spawn(
      [=](caf::event_based_actor* self, const store_actor& to) {
        self->request(to, caf::infinite, request...).then([answer](const Answer& x) {
          *answer = x;
        });
      },
      stores_.begin()->second);
    REQUIRE(nodes.run_until([&] { return answer->has_value(); }));
    return **answer;
  }
  int64_t put(std::string key, std::string value = "1") {
    const auto revision =
      ask<put_answer>(put_request{.key = std::move(key), .value = std::move(value)}).revision;
    nodes.advance(std::chrono::milliseconds{200}); // Until all nodes have executed it.
    return revision;
  }

  /// What each running replica has since the revision.
  std::vector<changes_answer> read_each(int64_t first) {
    const auto all = std::make_shared<std::vector<changes_answer>>();
    for (const auto& [id, own] : replicas_)
      nodes.system().spawn(
        [all, first](caf::event_based_actor* self, const store_actor& to) {
          self->request(to, caf::infinite, changes_atom_v, first)
            .then([all](const changes_answer& x) { all->push_back(x); });
        },
        own);
    nodes.settle();
    return *all;
  }

  std::shared_ptr<recording_sink> watch(uint64_t id, std::vector<watch_request> requests) {
    auto sink = std::make_shared<recording_sink>();
    sinks_.emplace(id, sink);
    caf::anon_send(hubs_.at(id), watch_open{sink, std::move(requests)});
    nodes.settle();
    return sink;
  }

private:
  template <class T>
  void tell(const T& command) {
    send(command);
    nodes.advance(std::chrono::seconds{4});
  }
  void open(uint64_t id) {
    auto& node = nodes.node_of(id);
    stores_[id] = caf::actor_cast<store_actor>(node.open_replicated("store", make_store().table()));
    replicas_[id] = caucus::reading(stores_[id], caucus::consistency::local);
    hubs_[id] = nodes.system().spawn<watch_hub>(replicas_[id], *node.find_group("store"),
                                                std::make_shared<led_node>(), of_hubs_);
  }
  void close(uint64_t id) {
    for (auto x = sinks_.lower_bound(id); x != sinks_.upper_bound(id); x = sinks_.erase(x))
      x->second->disconnect();
    caf::anon_send_exit(hubs_.extract(id).mapped(), caf::exit_reason::user_shutdown);
    stores_.erase(id);
    replicas_.erase(id);
  }

  const watch_limits of_hubs_;
  std::map<uint64_t, store_actor> stores_;
  std::map<uint64_t, store_actor> replicas_; ///< For local reads.
  std::map<uint64_t, caf::actor> hubs_;
  std::multimap<uint64_t, std::shared_ptr<recording_sink>> sinks_;
};

} // namespace kv
