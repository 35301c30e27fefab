#pragma once

#include "apps/kv/server/client_gate.hpp"
#include "apps/kv/server/cluster_news.hpp"
#include "apps/kv/store_actor.hpp"

#include <caf/event_based_actor.hpp>
#include <caucus/node.hpp>

namespace kv {

/// Opens the node to clients once its replica has the store's state, and closes it while the node
/// isn't a member. It also switches the store to version 2 of the rules when all nodes know them.
class store_opener : public caf::event_based_actor {
public:
  struct parts {
    caucus::node node;
    store_actor store;
    std::shared_ptr<cluster_news> news;
    std::shared_ptr<client_gate> gate;
    caf::actor watches; ///< The `watch_hub`.
    std::chrono::milliseconds election_timeout;
    std::chrono::milliseconds request_timeout;
  };

  /// What `/readyz` says until the node is open.
  static constexpr const char* not_ready = "the store hasn't caught up on this node";

  store_opener(caf::actor_config& config, parts with)
    : caf::event_based_actor{config}, with_{std::move(with)} {}

  caf::behavior make_behavior() override;
  const char* name() const override { return "store_opener"; }
  void on_exit() override { with_.reset(); }

private:
  void on_tick();
  void read_fresh();
  void read_stale();
  void on_fresh(const store_about& about);
  void on_stale(const store_about& about);
  void adopt();
  void open(const store_about& about);
  void follow_membership();

  std::optional<parts> with_; ///< None after the actor's end.
  store_actor own_;
  std::optional<std::chrono::steady_clock::time_point> fresh_since_;
  bool is_reading_ = false;
  bool is_reading_stale_ = false;
  bool is_adopting_ = false;
  bool has_opened_ = false;
  bool is_closed_again_ = false;
  bool has_rules_ =
    false; ///< The store has this node's version of the rules: nothing is left to do.
};

} // namespace kv
