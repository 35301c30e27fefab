#pragma once

#include "apps/kv/members/client_gate.hpp"
#include "apps/kv/members/cluster_tracker.hpp"
#include "apps/kv/store_actor.hpp"

#include <caf/event_based_actor.hpp>
#include <caucus/node.hpp>

namespace kv {

/// Opens the `client_gate` once this node's replica has the store's state, and closes it while the
/// node isn't a member, or has no leader and outdated users. Before it opens the gate, it raises
/// the store to the newest version of the rules, so the rest of the server knows no other.
class store_opener : public caf::event_based_actor {
public:
  struct dependencies {
    caucus::node node;
    store_actor store;
    std::shared_ptr<cluster_tracker> tracker;
    std::shared_ptr<client_gate> gate;
    caf::actor watches; ///< The `watch_hub`.
    std::chrono::milliseconds election_timeout;
    std::chrono::milliseconds request_timeout;
    std::function<bool()> has_outdated_users; ///< See `peer_guard`.
  };

  /// The reason that `/readyz` gives until the gate is opened.
  static constexpr const char* not_ready = "the store hasn't caught up on this node";

  store_opener(caf::actor_config& config, dependencies deps)
    : caf::event_based_actor{config}, deps_{std::move(deps)} {}

  caf::behavior make_behavior() override;
  const char* name() const override { return "store_opener"; }
  void on_exit() override { deps_.reset(); }

private:
  using read_handler = void (store_opener::*)(const store_about&);

  void on_tick();
  /// Does nothing while the data member `is_reading` says that the last read is unanswered.
  void read(const store_actor& from, bool& is_reading, read_handler on_answer);
  void read_linearizable();
  void on_linearizable_read(const store_about& about);
  void on_local_read(const store_about& about);
  /// The command that gives the store this cluster's identity and this node's election timeout.
  [[nodiscard]] adopt_rules adoption() const;
  template <class Command>
  void adopt(Command command);
  void report_delay(const caf::error& error);
  void open(const store_about& about);
  void close_or_reopen();

  std::optional<dependencies> deps_; ///< Reset when the actor exits, to release the handles.
  store_actor local_store_;
  bool is_reading_linearizable_ = false;
  bool is_reading_local_ = false;
  bool is_adopting_ = false;
  bool has_old_data_ = false; ///< Whether the store has had writes under older rules.
  bool has_reported_delay_ = false;
  bool has_opened_ = false;
  bool is_closed_again_ = false;
  /// Whether a linearizable read has shown that the store needs no command to be opened.
  bool is_confirmed_ = false;
};

} // namespace kv
