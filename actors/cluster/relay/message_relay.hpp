#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/modules/mail/commands.hpp"

#include <deque>

namespace caucus::cluster {

/// Delivers the messages of the groups that this node leads, and has each sender forget those that
/// were executed. It may repeat anything, and so may a former leader's relay: the groups' own rules
/// (`modules::mail`) execute each message once.
class message_relay final : public cluster_actor<relay_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "message_relay"; }
  void on_exit() override;

private:
  /// The relay's progress in one queue of a sender. Each has one batch under way at most.
  struct queue_progress {
    messaging::queue_cursor cursor;
    bool is_busy = false;
    bool is_paused = false;       ///< Until the next tick, after a failure.
    int64_t missing_since_ns = 0; ///< Its destination hasn't been in the catalog since then.
    int64_t resume_ns = 0;        ///< The pause lasts at least until then.
    errc logged = errc::none;     ///< The last refusal that the log has.
  };
  /// A group that this node leads.
  struct sender {
    std::string group;
    std::weak_ptr<actor_gauge> gauge;
    std::shared_ptr<const group_gauge> raft;
    group_actor replica;
    std::map<uint64_t, queue_progress> queues{};
    messaging::settlement receipts{};
    uint64_t unsettled = 0; ///< Messages that these are for.
    int64_t next_empty_command_ns = 0;
    bool is_due = false; ///< Its queues should be read.
    bool is_reading = false;
    bool is_settling = false;
    bool is_dropped = false;
  };
  using sender_ptr = std::shared_ptr<sender>;
  struct shipment {
    sender_ptr from;
    messaging::outgoing_batch batch;
  };
  /// The way to one receiver. The batches of all senders here travel together.
  struct link {
    std::shared_ptr<route> by;
    std::deque<shipment> waiting{};
    bool is_busy = false;
    /// A group with a state machine of the program's own would take a delivery for its command.
    bool is_known_as_actor = false;
    int64_t used_ns = 0;
  };

  void on_tick();
  /// Null unless this node leads the group, and this relay is responsible for it.
  sender_ptr sender_of(const actor_board::gauge_ptr& gauge);
  void schedule(const sender_ptr& x);
  void arm();
  /// Behind what is in the mailbox: reads the senders that are due, and feeds idle links.
  void take_turn();
  void read(const sender_ptr& x);
  void on_page(const sender_ptr& x, messaging::outgoing_page page);
  void propose(const sender_ptr& x, shared_bytes payload, const std::function<void(bool)>& then);
  void settle(const sender_ptr& x);
  static queue_progress& progress_of(const shipment& x);
  /// The queue is read again: at once, or after the next tick.
  void release(const shipment& x, bool pauses);

  // message_relay_routes.cpp
  void dispatch(shipment x);
  /// For a queue without a route, or one whose group is gone.
  void resolve(const shipment& x);
  /// Nothing if the destination may still appear.
  [[nodiscard]] std::optional<messaging::resolution> look_up(const shipment& x) const;
  void check_is_actor(const std::string& destination, link& to);
  void deliver(const std::string& destination, link& to);
  void on_outcome(shipment x, const outcome& answer);
  void on_receipt(const shipment& x, const messaging::receipt& receipt);
  void note_refusal(const shipment& x, const error& why);

  std::map<std::string, sender_ptr> senders_;
  std::vector<sender_ptr> due_;
  std::map<std::string, link> links_; ///< By destination.
  std::set<std::string> ready_links_;
  bool is_armed_ = false;
};

} // namespace caucus::cluster
