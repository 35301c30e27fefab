#pragma once

#include "apps/kv/watch/watch_hub.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <caf/send.hpp>
#include <caucus/reading.hpp>
#include <doctest/doctest.h>

namespace kv {

/// A view of a cluster that always has a leader.
class cluster_with_leader final : public cluster_view {
public:
  [[nodiscard]] answer_origin origin() const override { return {}; }
  [[nodiscard]] uint64_t leader() const override { return 1; }
  [[nodiscard]] bool is_leaderless() const override { return false; }
  [[nodiscard]] uint64_t commit() const override { return 1; }
  [[nodiscard]] std::vector<member> members() const override { return {}; }
};

/// A watch client that records all messages.
class recording_sink final : public watch_sink {
public:
  std::vector<watch_reply> messages;
  bool is_stalled = false;

  size_t write(const watch_reply& reply) override {
    if (is_over_)
      return 0;
    messages.push_back(reply);
    for (const auto& event : reply.events)
      unsent_bytes_ += is_stalled ? bytes_of(*event.current) : 0;
    return unsent_bytes_;
  }
  [[nodiscard]] size_t unsent_bytes() const override { return unsent_bytes_; }
  void disconnect() override {
    is_over_ = true;
    drain();
  }
  void refuse(const api_error& /*error*/) override { disconnect(); }
  void on_progress(std::function<void()> callback) override { progress_ = std::move(callback); }
  [[nodiscard]] bool is_over() const override { return is_over_; }

  /// Simulates that the client has received all unsent messages.
  void drain() {
    unsent_bytes_ = 0;
    if (const auto callback = is_over_ ? std::exchange(progress_, nullptr) : progress_)
      callback();
  }
  /// Returns the revision of each received event.
  [[nodiscard]] std::vector<int64_t> revisions() const {
    std::vector<int64_t> result;
    for (const auto& reply : messages)
      for (const auto& event : reply.events)
        result.push_back(event.current->modified);
    return result;
  }
  [[nodiscard]] size_t canceled() const {
    return static_cast<size_t>(std::count_if(messages.begin(), messages.end(),
                                             [](const auto& reply) { return reply.is_canceled; }));
  }

private:
  std::function<void()> progress_;
  size_t unsent_bytes_ = 0;
  bool is_over_ = false;
};

/// Three nodes of the store in virtual time, each with a watch hub.
class watched_store {
public:
  caucus::testing::virtual_cluster nodes;

  explicit watched_store(const store_limits& limits, const watch_limits& hub_limits = {},
                         uint64_t seed = 1)
    : nodes{{.seed = seed, .adjust = [](auto& options) { options.snapshot_entries = 60; }}},
      hub_limits_{hub_limits} {
    nodes.start_all();
    for (uint64_t id = 1; id <= 3; ++id)
      open(id);
    send_and_wait(limits);
    send_and_wait(adopt_rules{.founding = 1, .election_ms = 1000});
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

  /// Sends a request without waiting for the answer.
  template <class... Ts>
  void send(Ts... request) {
    caf::anon_send(stores_.begin()->second, std::move(request)...);
  }
  template <class Answer, class... Ts>
  Answer ask(Ts... request) {
    const auto answer = std::make_shared<std::optional<Answer>>();
    nodes.system().spawn(
      [=](caf::event_based_actor* self, const store_actor& target) {
        self->request(target, caf::infinite, request...).then([answer](const Answer& result) {
          *answer = result;
        });
      },
      stores_.begin()->second);
    REQUIRE(nodes.run_until([&] { return answer->has_value(); }));
    return **answer;
  }
  int64_t put(std::string key, std::string value = "1") {
    const auto revision =
      ask<put_answer>(put_request{.key = std::move(key), .value = std::move(value)}).revision;
    nodes.advance(std::chrono::milliseconds{200}); // Lets all nodes execute the put.
    return revision;
  }

  /// Reads the changes since revision `first` from each running replica.
  std::vector<changes_answer> read_each(int64_t first) {
    const auto answers = std::make_shared<std::vector<changes_answer>>();
    for (const auto& [id, replica] : replicas_)
      nodes.system().spawn(
        [answers, first](caf::event_based_actor* self, const store_actor& target) {
          self->request(target, caf::infinite, changes_atom_v, first)
            .then([answers](const changes_answer& result) { answers->push_back(result); });
        },
        replica);
    nodes.settle();
    return *answers;
  }

  std::shared_ptr<recording_sink> watch(uint64_t id, std::vector<watch_request> requests,
                                        const watch_caller& caller = {}) {
    auto sink = std::make_shared<recording_sink>();
    sinks_.emplace(id, sink);
    if (requests.empty())
      caf::anon_send(hubs_.at(id), watch_open{sink, {}, caller});
    for (auto& request : requests)
      caf::anon_send(hubs_.at(id), watch_open{sink, std::move(request), caller});
    nodes.settle();
    return sink;
  }

private:
  template <class T>
  void send_and_wait(const T& command) {
    send(command);
    nodes.advance(std::chrono::seconds{4});
  }
  void open(uint64_t id) {
    auto& node = nodes.node_of(id);
    stores_[id] =
      caf::actor_cast<store_actor>(node.groups().open_replicated("store", make_store().table()));
    replicas_[id] = caucus::reading(stores_[id], caucus::consistency::local);
    hubs_[id] =
      nodes.system().spawn<watch_hub>(replicas_[id], *node.groups().find_group("store"),
                                      std::make_shared<cluster_with_leader>(), hub_limits_);
  }
  void close(uint64_t id) {
    for (auto it = sinks_.lower_bound(id); it != sinks_.upper_bound(id); it = sinks_.erase(it))
      it->second->disconnect();
    caf::anon_send_exit(hubs_.extract(id).mapped(), caf::exit_reason::user_shutdown);
    stores_.erase(id);
    replicas_.erase(id);
  }

  const watch_limits hub_limits_;
  std::map<uint64_t, store_actor> stores_;
  std::map<uint64_t, store_actor> replicas_; ///< For local reads.
  std::map<uint64_t, caf::actor> hubs_;
  std::multimap<uint64_t, std::shared_ptr<recording_sink>> sinks_;
};

} // namespace kv
