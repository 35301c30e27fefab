#pragma once

#include "apps/kv/store/history.hpp"
#include "apps/kv/watch/watch_reply.hpp"
#include "apps/kv/watch/watch_request.hpp"

#include <chrono>
#include <utility>

namespace kv {

/// What one watch wants, and how far it has come. It knows no connection.
struct watch {
  uint64_t stream = 0;
  int64_t id = 0;
  watch_create wanted;
  int64_t next = 0; ///< Of older revisions it has everything, or wants nothing.
  std::chrono::steady_clock::time_point told{}; ///< When it got its last message.
};

/// Makes a watch's messages of changes. A client that resumes after a message's revision misses
/// nothing.
class watch_messages {
public:
  /// A message has at most so many bytes of records, unless one revision has more. That one comes
  /// in fragments if the client takes them. gRPC's clients refuse more than 4 MiB by default.
  static constexpr size_t message_bytes_max = size_t{3} << 19;

  watch_messages(const watch& of, const answer_origin& from) : of_{of}, from_{from} {}

  /// Adds what the watch wants of a revision. Revisions come in their order.
  void add(int64_t revision, const std::vector<change>& changes);
  /// Of the records in all messages.
  [[nodiscard]] size_t bytes() const noexcept { return bytes_; }
  /// `through`: the watch has all its changes up to this revision then.
  std::vector<watch_reply> take(int64_t through);

private:
  void begin_message();

  const watch& of_;
  const answer_origin from_;
  std::vector<watch_reply> messages_;
  size_t bytes_ = 0;
  size_t bytes_in_last_ = 0;
};

} // namespace kv
