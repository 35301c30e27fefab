#include "apps/kv/grpc/snapshot_sender.hpp"

#include "apps/kv/etcd_snapshot/snapshot_stream.hpp"
#include "apps/kv/grpc/to_wire.hpp"
#include "apps/kv/protocol/api_error.hpp"

#include <management.pb.h>

#include <algorithm>
#include <atomic>
#include <chrono>

namespace kv {

namespace {

/// Each snapshot keeps the records of its revision in memory, even if they are replaced meanwhile.
constexpr size_t snapshots_in_progress_max = 4;
/// A client that hasn't read its messages for this long loses its place to a new one.
constexpr std::chrono::seconds snapshot_stall_timeout{60};
constexpr size_t snapshot_blob_bytes = size_t{32} << 10;
/// The limit for one turn on the worker, and for the messages that wait for the client.
constexpr size_t snapshot_turn_bytes = size_t{1} << 20;

class snapshot_sender : public std::enable_shared_from_this<snapshot_sender> {
public:
  snapshot_sender(rpc::call_ptr call, std::shared_ptr<background_worker> worker)
    : call_{std::move(call)}, worker_{std::move(worker)} {}

  void start(const answer_origin& origin, const state_copy& state) {
    stream_.emplace(state.content, state.access);
    fill_header(*response_.mutable_header(), origin, state.content.keys().revision());
    // The call owns this object through the callback, which it drops when it is over.
    call_->on_progress([self = shared_from_this()] { self->wake(); });
    take_turn();
  }

  [[nodiscard]] bool has_ended() const noexcept { return has_ended_; }

  /// @returns whether the call was canceled.
  bool cancel_if_stalled() {
    const bool is_stalled = clock::now() - last_write_.load() > snapshot_stall_timeout;
    if (is_stalled)
      call_->cancel();
    return is_stalled;
  }

private:
  using clock = std::chrono::steady_clock;

  void wake() {
    if (wakeups_++ == 0)
      schedule_turn();
  }

  void schedule_turn() {
    if (!worker_->submit([self = shared_from_this()] { self->take_turn(); }))
      end(too_many_requests.code, too_many_requests.text);
  }

  void take_turn() {
    const auto handled = wakeups_.load();
    if (call_->is_over())
      return end(stopping.code, stopping.text);
    bool has_room = call_->unsent_bytes() < snapshot_turn_bytes;
    for (size_t bytes = 0; has_room && bytes < snapshot_turn_bytes; bytes += snapshot_blob_bytes) {
      response_.set_blob(stream_->next(snapshot_blob_bytes));
      if (response_.blob().empty())
        return end(0, {});
      response_.set_remaining_bytes(stream_->remaining_bytes());
      has_room = call_->write(response_.SerializeAsString()) < snapshot_turn_bytes;
      response_.clear_header();
      last_write_ = clock::now();
    }
    if (has_room || wakeups_.fetch_sub(handled) != handled)
      schedule_turn();
  }

  /// Leaves `wakeups_` above 0, so that no further turn is scheduled.
  void end(int code, std::string_view text) {
    has_ended_ = true;
    stream_.reset();
    call_->finish(code, text);
  }

  const rpc::call_ptr call_;
  const std::shared_ptr<background_worker> worker_;
  /// While this is above 0, exactly one turn is scheduled or running. Only that turn may use
  /// `stream_` and `response_`.
  std::atomic<uint64_t> wakeups_{1};
  std::atomic<bool> has_ended_{false};
  std::atomic<clock::time_point> last_write_{clock::now()};
  std::optional<snapshot_stream> stream_;
  wire::SnapshotResponse response_;
};

/// Counts a sender among those in progress. @returns false if there is no room for it.
bool admit_snapshot_sender(const std::shared_ptr<snapshot_sender>& sender) {
  static std::mutex mutex;
  static std::vector<std::weak_ptr<snapshot_sender>> in_progress;
  const std::lock_guard guard{mutex};
  std::erase_if(in_progress, [](const auto& other) {
    const auto alive = other.lock();
    return !alive || alive->has_ended();
  });
  if (in_progress.size() >= snapshots_in_progress_max)
    std::erase_if(in_progress, [](const auto& other) {
      const auto alive = other.lock();
      return !alive || alive->cancel_if_stalled();
    });
  if (in_progress.size() >= snapshots_in_progress_max)
    return false;
  in_progress.push_back(sender);
  return true;
}

} // namespace

void send_snapshot(const rpc::call_ptr& call, const answer_origin& origin, const state_copy& state,
                   std::shared_ptr<background_worker> worker) {
  const auto sender = std::make_shared<snapshot_sender>(call, std::move(worker));
  if (admit_snapshot_sender(sender))
    return sender->start(origin, state);
  call->finish(too_many_requests.code, "caucus-kv: this node is already sending "
                                         + std::to_string(snapshots_in_progress_max)
                                         + " snapshots; try again later, or ask another node");
}

} // namespace kv
