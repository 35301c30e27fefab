#pragma once

#include "actors/interfaces/storage_interfaces.hpp"

#include <mutex>

namespace caucus {

class machine_host;

/// Gathers what the replicas of one worker have for the log, for the peers and for their machines.
/// Each of these stages gets one list for each turn of the worker (docs/adr/0037). The first item
/// asks the worker's dispatcher for a flush, which comes behind all replicas that are queued.
///
/// Thread-safe, because a replica that is late keeps running beside the others. Lists are sent
/// under the lock, so each replica's items keep their order.
class group_outbox {
public:
  struct receivers {
    persisted_address dispatcher;
    wal_writer_actor log;
    transport_address hub;
  };

  /// Before any replica runs.
  void open(receivers to, std::chrono::nanoseconds election_timeout);
  /// Sends what is there. Later items are sent at once.
  void close();
  /// After all replicas have ended.
  void release();

  /// An append that needs no sync asks for no flush, and waits for the next list.
  void append(wal_append&& x);
  /// Moves the messages and heartbeats out of `todo`.
  void send(group_id group, raft::ready& todo);
  /// Takes over the caller's claim of the machine.
  void wake(machine_host& claimed);

  /// Keeps items from asking for a flush. True if the caller now has to see to one.
  [[nodiscard]] bool postpone_flush();
  /// May write to sockets.
  void flush();
  /// For a replica that is about to send the log a message which must not overtake its appends.
  void flush_log();

private:
  // Under the mutex.
  void ask_for_flush();
  void send_all();
  void wake_machines();
  [[nodiscard]] transport_send_all take_messages();
  void send_appends();
  void add(group_id group, node_id to, raft::message&& body);

  std::mutex mutex_;
  receivers to_;
  std::vector<wal_append> appends_;
  std::vector<peer_messages> messages_;
  std::vector<machine_host*> machines_;      ///< Claimed, and a reference to each is held.
  std::chrono::nanoseconds machines_time_{}; ///< What these will probably need.
  size_t appends_expected_ = 0;              ///< The size of the last list, for `reserve`.
  size_t messages_expected_ = 0;
  bool must_sync_ = false;        ///< One of `appends_` needs a sync.
  bool may_run_machines_ = false; ///< On the I/O thread.
  bool is_flush_due_ = false;
  bool is_closed_ = false;
};

} // namespace caucus
