#pragma once

#include "apps/kv/store/history.hpp"
#include "apps/kv/watch/watch_reply.hpp"
#include "apps/kv/watch/watch_request.hpp"

#include <chrono>
#include <utility>

namespace kv {

/// What one watch wants, and the message that is being made for it. It knows no connection.
class watch {
public:
  /// A message is sent in parts of about so many bytes of records, if the client takes them.
  static constexpr size_t fragment_bytes = size_t{3} << 19;

  watch(uint64_t in, int64_t number, watch_create how, int64_t from)
    : stream{in}, id{number}, wanted{std::move(how)}, next{from} {}

  const uint64_t stream;
  const int64_t id;
  const watch_create wanted;
  int64_t next; ///< Of older revisions it has everything, or wants nothing.
  std::chrono::steady_clock::time_point told{}; ///< When it got its last message.

  /// Adds a change of its keys to the message.
  /// @returns false if it doesn't want that one.
  bool add(int64_t revision, const change& x, const answer_origin& from, int64_t newest);
  [[nodiscard]] bool has_message() const noexcept { return !parts_.empty(); }
  /// The parts of the message, of which all but the last say that more follows.
  std::vector<watch_reply> take_message() { return std::exchange(parts_, {}); }

private:
  std::vector<watch_reply> parts_;
  size_t bytes_ = 0; ///< In the last one.
};

} // namespace kv
