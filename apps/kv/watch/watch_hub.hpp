#pragma once

#include "apps/kv/cluster_view.hpp"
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
/// INTERNAL: tells quiet watches that nothing has happened.
struct watch_remind {};
/// INTERNAL: ends the streams that need a leader, if there is none.
struct watch_check_leader {};

} // namespace kv

CAUCUS_BEGIN_LOCAL_MESSAGES(kv_watch_local, 110)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_open)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_stream_news)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_look)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_remind)
CAUCUS_LOCAL_MESSAGE(kv_watch_local, kv::watch_check_leader)
CAUCUS_END_LOCAL_MESSAGES(kv_watch_local)

namespace kv {

/// The watches of all clients of this node, fed by its own replica. Most get each change as it
/// comes. One that begins in the past, or whose client takes its messages slowly, is behind: it
/// reads the store's history until it has caught up. So nothing waits for a slow client but a few
/// MiB, and a client that is too slow for the history hears that it was compacted.
class watch_hub : public caf::event_based_actor {
public:
  /// `own` reads the replica of this node as it is.
  watch_hub(caf::actor_config& config, store_actor own, caucus::group_actor group,
            std::shared_ptr<const cluster_view> cluster)
    : caf::event_based_actor{config},
      own_{std::move(own)},
      group_{std::move(group)},
      cluster_{std::move(cluster)} {}

  caf::behavior make_behavior() override;
  const char* name() const override { return "watch_hub"; }
  void on_exit() override;

private:
  // `kv::watch` is written in full, because actors of CAF 1.x have a function `watch`.
  struct stream {
    watch_sink_ptr to;
    std::map<int64_t, std::unique_ptr<kv::watch>> watches;
    std::set<int64_t> behind;
    int64_t next_id = 0;
    int64_t owed_progress = 0; ///< Once it has all events up to here it is told so, if it is owed.
    bool is_full = false;      ///< The client has much to take yet.
  };
  using streams = std::map<uint64_t, stream>;

  void listen();
  void on_open(watch_open& x);
  uint64_t add_stream(const watch_sink_ptr& to);
  void begin(uint64_t id, const std::vector<watch_request>& requests, const changes_answer& now);
  void create(uint64_t id, stream& in, const watch_create& wanted, const changes_answer& now);
  void on_stream_news(uint64_t id);

  /// Reads changes for the watches that aren't behind.
  void look();
  void deliver(const changes_answer& x);
  /// Reads the history for one that is.
  void catch_up(uint64_t id, int64_t which);
  void ask_for_past();
  void deliver_past(uint64_t id, int64_t which, int64_t since, const changes_answer& x);

  [[nodiscard]] kv::watch* find(uint64_t id, int64_t which);
  void send(kv::watch& to);
  void write(uint64_t id, const watch_reply& message);
  void fall_behind(kv::watch& x);
  void end(kv::watch& x);
  void tell_progress(uint64_t id);
  void remind();
  void check_leader();

  store_actor own_;
  caucus::group_actor group_;
  std::shared_ptr<const cluster_view> cluster_;
  caucus::command_listener listener_; ///< While there are streams.
  streams streams_;
  std::map<const watch_sink*, uint64_t> ids_; ///< Of the streams.
  watch_table<kv::watch> live_;
  std::set<uint64_t> owing_;                      ///< Streams that have asked for their progress.
  std::deque<std::pair<uint64_t, int64_t>> late_; ///< Streams and watches that want the past.
  size_t asked_ = 0;                              ///< Of them, whose answer is under way.
  size_t watches_ = 0;
  uint64_t last_stream_ = 0;
  int64_t known_ = 0; ///< The live watches have all changes up to this revision.
  bool is_looking_ = false;
  bool looks_again_ = false;
  bool is_reminding_ = false;
  bool is_checking_leader_ = false;
};

} // namespace kv
