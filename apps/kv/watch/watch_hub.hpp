#pragma once

#include "apps/kv/cluster_view.hpp"
#include "apps/kv/send_budget.hpp"
#include "apps/kv/store_actor.hpp"
#include "apps/kv/watch/watch.hpp"
#include "apps/kv/watch/watch_sink.hpp"
#include "apps/kv/watch/watch_table.hpp"

#include <caf/event_based_actor.hpp>
#include <caucus/local_messages.hpp>
#include <caucus/messages.hpp>

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>

namespace kv {

/// Opens a client's stream of watches, or brings the next request of an open stream.
struct watch_open {
  watch_sink_ptr sink;
  std::optional<watch_request> request;
  watch_caller caller{};
};
/// Tells the hub that a stream has sent all its messages, or that its client has disconnected.
struct watch_stream_update {
  uint64_t stream_id;
};
/// Tells the hub that this node has executed commands, so there may be new changes.
struct watch_poll {};
/// Ends all streams with the error and refuses new ones. Without an error, the hub accepts streams
/// again.
struct watch_close {
  std::optional<api_error> error;
};
/// The hub sends this to itself periodically while it has streams.
struct watch_tick {};

} // namespace kv

CAUCUS_BEGIN_LOCAL_MESSAGES(kv_watch_local, 110)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_open)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_stream_update)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_poll)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_close)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_tick)
CAUCUS_END_LOCAL_MESSAGES(kv_watch_local)

namespace kv {

/// Limits for the memory that a node uses for watches, in bytes, and for a watch's silence.
struct watch_limits {
  /// The approximate memory that a watch takes in addition to its keys.
  static constexpr size_t watch_bytes = 512;

  size_t watches = 200'000 * watch_bytes;  ///< For the watches themselves.
  size_t stream_unsent = size_t{4} << 20;  ///< For the unsent messages of one stream.
  size_t total_unsent = size_t{256} << 20; ///< For the unsent messages of all streams.
  /// The time between progress notifications for an idle watch. 0 derives it from the history.
  std::chrono::milliseconds progress_period{0};
};

/// Serves the watches of all clients of this node from the local replica. As in etcd, a watch is
/// synced or unsynced. A synced watch gets each change as it happens. A watch that starts in the
/// past, or whose client reads slowly, is unsynced and reads the store's history until it has
/// caught up. Little is therefore buffered for a slow client. If the history is compacted before a
/// watch has read it, the watch is canceled.
class watch_hub : public caf::event_based_actor {
public:
  /// `local_store` must be a handle with `consistency::local`.
  watch_hub(caf::actor_config& config, store_actor local_store, caucus::group_actor group,
            std::shared_ptr<const cluster_view> cluster, const watch_limits& limits = {})
    : caf::event_based_actor{config},
      local_store_{std::move(local_store)},
      group_{std::move(group)},
      cluster_{std::move(cluster)},
      limits_{limits},
      budget_{std::make_shared<send_budget>(limits.total_unsent)} {}

  caf::behavior make_behavior() override;
  const char* name() const override { return "watch_hub"; }
  void on_exit() override;

private:
  // `kv::watch` is qualified because actors in CAF 1.x have a member function `watch`.
  struct stream_state {
    watch_sink_ptr sink;
    std::shared_ptr<send_budget::share> share;
    std::map<int64_t, kv::watch> watches;
    /// The next revision and the id of each unsynced watch.
    std::set<std::pair<int64_t, int64_t>> unsynced;
    int64_t next_watch_id = 0;
    size_t watch_bytes = 0;
    size_t unsent_bytes = 0;
    int64_t progress_revision_min = 0; ///< The lowest revision that may answer a progress request.
    /// Whether the stream is in `catch_up_queue_` or has a history read in flight.
    bool is_queued = false;
  };

  // watch_hub.cpp: streams and their requests.
  void subscribe();
  void on_open(watch_open& event);
  uint64_t add_stream(const watch_sink_ptr& sink);
  void handle_request(uint64_t stream_id, const watch_open& event, const changes_answer& status);
  void create(uint64_t stream_id, stream_state& stream, const watch_create& options,
              const watch_caller& caller, const changes_answer& status);
  [[nodiscard]] std::string_view check_create(const stream_state& stream,
                                              const watch_create& options) const;
  void write(stream_state& stream, const watch_reply& message);
  void on_stream_update(uint64_t stream_id);
  void remove_watch(kv::watch& watcher);
  void on_tick();
  void answer_progress_request(uint64_t stream_id);
  void notify_idle_watches();

  // watch_hub_access.cpp: who may watch what.
  /// Reads changes from the replica, and applies newer access rules before it calls `on_answer`.
  void read_changes(int64_t first_revision, std::function<void(const changes_answer&)> on_answer,
                    std::function<void(const caf::error&)> on_error);
  /// Takes the access rules from an answer that has newer ones, and cancels the watches that they
  /// forbid.
  void update_access(const changes_answer& answer);
  /// Returns why the caller may not watch these keys, or an empty string.
  [[nodiscard]] std::string_view check_access(const watch_caller& caller,
                                              const interval& keys) const;

  // watch_hub_changes.cpp: reading and sending changes.
  /// Reads new changes for the synced watches.
  void poll_changes();
  void deliver(const changes_answer& answer);
  /// Sends the matching events in `answer.changes[first, end)`. The rest of the answer must have no
  /// events for this watch.
  /// @returns false if there is no room to buffer the messages.
  bool send_changes(stream_state& stream, kv::watch& watcher, const changes_answer& answer,
                    size_t first, size_t end);
  [[nodiscard]] bool has_room(const stream_state& stream);
  /// Adds a watch that has all changes up to `last_revision` to the synced watches. It stays
  /// unsynced if those are already further.
  void mark_synced(kv::watch& watcher, int64_t last_revision);
  void mark_unsynced(kv::watch& watcher);
  /// Queues the stream for a history read if it has unsynced watches.
  void catch_up(uint64_t stream_id);
  /// Starts history reads for the queued streams, as far as the limits allow.
  void read_history();
  void deliver_history(uint64_t stream_id, int64_t first_revision, const changes_answer& answer);

  store_actor local_store_;
  caucus::group_actor group_;
  std::shared_ptr<const cluster_view> cluster_;
  const watch_limits limits_;
  const std::shared_ptr<send_budget> budget_;
  caucus::command_listener listener_; ///< Exists only while there are streams.
  std::optional<api_error> close_error_;
  access_rules access_;
  std::map<uint64_t, stream_state> streams_;
  std::map<const watch_sink*, uint64_t> stream_ids_;
  watch_table<kv::watch> synced_;
  std::set<uint64_t> progress_requests_; ///< The streams with an unanswered progress request.
  std::deque<uint64_t> catch_up_queue_;  ///< The streams that wait for a history read.
  size_t history_reads_ = 0;             ///< The number of history reads in flight.
  size_t watch_bytes_ = 0;
  uint64_t last_stream_id_ = 0;
  int64_t synced_revision_ = 0; ///< The synced watches have all changes up to this revision.
  int64_t history_ms_ = store_limits{}.history_ms;
  /// When `notify_idle_watches` last checked the watches.
  std::chrono::steady_clock::time_point last_idle_check_{};
  bool is_polling_ = false;
  bool needs_poll_ = false;
  bool is_ticking_ = false;
};

} // namespace kv
