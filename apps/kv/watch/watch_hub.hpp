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

/// A client opens a stream of watches, or asks for more in one that is open.
struct watch_open {
  watch_sink_ptr to;
  std::vector<watch_request> requests;
};
/// A stream has sent all that it had, or its client has gone.
struct watch_stream_news {
  uint64_t stream;
};
/// This node has executed commands.
struct watch_look {};
/// Ends all streams with this refusal, and refuses new ones. Without one: accepts them again.
struct watch_close {
  std::optional<refusal> why;
};
/// INTERNAL: comes regularly while there are streams.
struct watch_tick {};

} // namespace kv

CAUCUS_BEGIN_LOCAL_MESSAGES(kv_watch_local, 110)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_open)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_stream_news)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_look)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_close)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_tick)
CAUCUS_END_LOCAL_MESSAGES(kv_watch_local)

namespace kv {

/// The memory that a node spends on watches, in bytes.
struct watch_limits {
  /// What a watch costs beside its keys.
  static constexpr size_t watch_bytes = 512;

  size_t watches = 200'000 * watch_bytes;  ///< For the watches themselves.
  size_t stream_waiting = size_t{4} << 20; ///< For messages that one client hasn't taken yet.
  size_t all_waiting = size_t{256} << 20;  ///< The same for all clients.
};

/// The watches of all clients of this node, fed by its own replica. Live watches get each change
/// as it comes. A watch that begins in the past, or whose client takes its messages slowly, is
/// behind: it reads the store's history until it has caught up. So little waits for a slow client,
/// and a client that is too slow for the history hears that it was compacted.
class watch_hub : public caf::event_based_actor {
public:
  /// `own` reads the replica of this node as it is.
  watch_hub(caf::actor_config& config, store_actor own, caucus::group_actor group,
            std::shared_ptr<const cluster_view> cluster, const watch_limits& limits = {})
    : caf::event_based_actor{config},
      own_{std::move(own)},
      group_{std::move(group)},
      cluster_{std::move(cluster)},
      limits_{limits},
      budget_{std::make_shared<send_budget>(limits.all_waiting)} {}

  caf::behavior make_behavior() override;
  const char* name() const override { return "watch_hub"; }
  void on_exit() override;

private:
  // `kv::watch` is written in full, because actors of CAF 1.x have a function `watch`.
  struct stream {
    watch_sink_ptr to;
    std::shared_ptr<send_budget::share> share;
    std::map<int64_t, kv::watch> watches;
    std::set<std::pair<int64_t, int64_t>> behind; ///< The next revision and the id of each.
    int64_t next_id = 0;
    size_t watch_bytes = 0;
    size_t waiting_bytes = 0;
    int64_t owed_progress = 0; ///< No progress that it is told may be lower.
    bool is_queued = false;    ///< It is in `late_`, or its past is being read.
  };

  // watch_hub.cpp: streams, and their requests.
  void listen();
  void on_open(watch_open& x);
  uint64_t add_stream(const watch_sink_ptr& to);
  void begin(uint64_t id, const std::vector<watch_request>& requests, const changes_answer& now);
  void create(uint64_t id, stream& in, const watch_create& wanted, const changes_answer& now);
  [[nodiscard]] std::string_view why_refused(const stream& in, const watch_create& wanted) const;
  void write(stream& in, const watch_reply& message);
  void on_stream_news(uint64_t id);
  void end(kv::watch& x);
  void on_tick();
  void tell_progress(uint64_t id);
  void tell_progress_to_idle();

  // watch_hub_changes.cpp: reading changes, and sending them.
  /// Reads changes for the live watches.
  void look();
  void deliver(const changes_answer& x);
  /// Sends the watch its changes among `x.changes[first, end)`, which are all that it has in `x`.
  /// @returns false if its client has no room for them.
  bool send_changes(stream& in, kv::watch& to, const changes_answer& x, size_t first, size_t end);
  [[nodiscard]] bool has_room(const stream& in);
  /// For a watch that has all changes up to `through`, and isn't live.
  void make_live(kv::watch& x, int64_t through);
  void fall_behind(kv::watch& x);
  /// Queues the stream for reading the history, if it has watches that are behind.
  void catch_up(uint64_t id);
  void ask_for_past();
  void deliver_past(uint64_t id, int64_t since, const changes_answer& x);

  store_actor own_;
  caucus::group_actor group_;
  std::shared_ptr<const cluster_view> cluster_;
  const watch_limits limits_;
  const std::shared_ptr<send_budget> budget_;
  caucus::command_listener listener_; ///< While there are streams.
  std::optional<refusal> why_closed_;
  std::map<uint64_t, stream> streams_;
  std::map<const watch_sink*, uint64_t> ids_; ///< Of the streams.
  watch_table<kv::watch> live_;
  std::set<uint64_t> owing_;  ///< Streams that have asked for their progress.
  std::deque<uint64_t> late_; ///< Streams that want the past.
  size_t asked_ = 0;          ///< Questions about the past that are under way.
  size_t watch_bytes_ = 0;
  uint64_t last_stream_ = 0;
  int64_t known_ = 0; ///< The live watches have all changes up to this revision.
  int64_t history_ms_ = store_limits{}.history_ms;
  std::chrono::steady_clock::time_point idle_told_{}; ///< When `tell_progress_to_idle` last ran.
  bool is_looking_ = false;
  bool looks_again_ = false;
  bool is_ticking_ = false;
};

} // namespace kv
