#pragma once

#include "apps/kv/store/history.hpp"
#include "apps/kv/watch/watch_reply.hpp"
#include "apps/kv/watch/watch_request.hpp"

#include <chrono>
#include <utility>

namespace kv {

/// The options and the position of one watch, independent of the client's connection.
struct watch {
  uint64_t stream_id = 0;
  int64_t id = 0;
  watch_create options;
  int64_t next_revision = 0; ///< Older revisions were sent already, or weren't requested.
  /// When the last message was sent for this watch.
  std::chrono::steady_clock::time_point last_sent{};
  std::string user{}; ///< The watch ends when this user may no longer read its keys.
};

/// Builds the messages of one watch from changes. A client that resumes after the revision in a
/// message's header misses no event.
class watch_messages {
public:
  /// The limit for the records in one message, which stays below the 4 MiB that gRPC clients accept
  /// by default. A single larger revision is split into fragments if the watch allows that, and is
  /// sent whole otherwise.
  static constexpr size_t message_bytes_max = size_t{3} << 19;

  watch_messages(const watch& watcher, const answer_origin& origin)
    : watch_{watcher}, origin_{origin} {}

  /// Adds the changes of a revision that match the watch. Revisions must be added in order.
  void add(int64_t revision, const std::vector<change>& changes);
  /// The size of the records in all messages.
  [[nodiscard]] size_t bytes() const noexcept { return bytes_; }
  /// Returns the messages. The last one tells the client that it has all events up to
  /// `last_revision`.
  std::vector<watch_reply> take(int64_t last_revision);

private:
  void begin_message();

  const watch& watch_;
  const answer_origin origin_;
  std::vector<watch_reply> messages_;
  size_t bytes_ = 0;
  size_t last_message_bytes_ = 0;
};

} // namespace kv
