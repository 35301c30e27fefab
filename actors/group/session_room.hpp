#pragma once

#include "actors/interfaces/caller.hpp"
#include "raft/entry.hpp"

#include <atomic>
#include <mutex>
#include <optional>

namespace caucus {

/// What a replica knows of the room for further sessions in its group: only the log decides, but
/// once it has refused one, the next ones can be refused without an entry for each try. The machine
/// tells what became of a session, the replica asks. Thread-safe.
class session_room {
public:
  /// `sessions_max`: of the sessions that are opened through this replica.
  explicit session_room(uint64_t sessions_max) : sessions_max_{sessions_max} {}

  [[nodiscard]] uint64_t max() const noexcept { return sessions_max_; }
  void set_max(uint64_t sessions_max) {
    const std::lock_guard guard{mutex_};
    sessions_max_ = sessions_max;
    until_ns_ = 0;
  }

  /// Of a request to open a session: remembers that there was no room, and says so for people.
  void heed(outcome& told);
  /// An entry that goes to the machine: it may make room.
  void heed(const raft::entry& committed) {
    if (committed.body.kind == raft::entry_kind::session && committed.body.session)
      free_after(committed.id.index); // A session is closed.
  }
  /// After this entry there may be room again.
  void free_after(index_t index);

  /// The refusal for another session now, by the log's time; nothing if there may be room.
  [[nodiscard]] std::optional<outcome> refuse(int64_t log_ns) const;

private:
  [[nodiscard]] std::string explain(int64_t until_ns) const;

  mutable std::mutex mutex_;
  std::atomic<uint64_t> sessions_max_;
  index_t refused_at_;   ///< The last entry that found no room.
  int64_t until_ns_ = 0; ///< That long no session expires, by the log's time.
  index_t free_after_;
};

/// Whoever opens a session; `session_room` hears the answer first.
class opening_answer final : public batch_answer {
public:
  opening_answer(reply_address reply, std::shared_ptr<session_room> room)
    : batch_answer{{}, 0}, reply_{std::move(reply)}, room_{std::move(room)} {}

  void set(size_t /*position*/, outcome result, spelling::run_queue* waker) override {
    room_->heed(result);
    reply_.deliver(std::move(result), waker);
  }

private:
  reply_address reply_;
  std::shared_ptr<session_room> room_;
};

} // namespace caucus
