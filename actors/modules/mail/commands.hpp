#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command deliver{7};   ///< `delivery`
inline constexpr own_command settle{8};    ///< `settlement`
inline constexpr own_command resolve{9};   ///< `resolution`
inline constexpr own_command hold{10};     ///< `hold`
inline constexpr own_command outgoing{12}; ///< A query: `outgoing_query`

} // namespace caucus::commands

namespace caucus::messaging {

/// What the messages of one queue wait for.
enum class queue_type : uint8_t {
  routed,        ///< Delivery to the group `destination`.
  unknown_group, ///< The news that the group `destination` exists. None has ever been delivered.
  unknown_kind,  ///< The number of shards of the kind `destination`. The same holds.
};

/// A command for the receiver: consecutive messages of one stream.
struct delivery {
  uint64_t stream = 0;
  uint64_t acknowledged = 0; ///< The sender no longer has the stream's messages up to this number.
  uint64_t first_number = 0;
  std::vector<envelope> messages{};
};

template <class F>
auto inspect(F& f, delivery& x) {
  return f(x.stream, x.acknowledged, x.first_number, x.messages);
}

/// The reply to a delivery.
struct receipt {
  uint64_t stream = 0;
  uint64_t executed = 0; ///< Up to this number.
  /// The receiver has lost messages that it had acknowledged, and will execute no more of them.
  bool is_closed = false;
};

template <class F>
auto inspect(F& f, receipt& x) {
  return f(x.stream, x.executed, x.is_closed);
}

/// A command for the sender: receipts, each with the id of its queue.
using settlement = std::vector<std::pair<uint64_t, receipt>>;

/// A command for the sender: what the catalog says about the destination of a queue.
struct resolution {
  uint64_t queue = 0;
  bool exists = false;
  uint32_t shards = 0; ///< Of a kind that exists.
  uint64_t end = 0; ///< If it doesn't exist: the messages before this position were sent to nobody.
};

template <class F>
auto inspect(F& f, resolution& x) {
  return f(x.queue, x.exists, x.shards, x.end);
}

enum class hold_action : uint8_t { begin, renew, end };

/// A command for a backup: the group executes no delivery and forgets no sent message. The reply is
/// whether that has been so since `begin`.
struct hold {
  hold_action action = hold_action::begin;
  uint64_t id = 0;
  uint64_t milliseconds = 0; ///< From now, by the log's time.
};

template <class F>
auto inspect(F& f, hold& x) {
  return f(x.action, x.id, x.milliseconds);
}

/// Where the relay goes on in a queue.
struct queue_cursor {
  uint64_t position = 0;
  uint32_t messages_max = 0; ///< 0: the queue is left out.
};

template <class F>
auto inspect(F& f, queue_cursor& x) {
  return f(x.position, x.messages_max);
}

/// A query of the relay, by the ids of queues. Other queues are read from their first message.
using outgoing_query = std::map<uint64_t, queue_cursor>;

/// The next messages of one queue.
struct outgoing_batch {
  uint64_t queue = 0;
  queue_type type = queue_type::routed;
  std::string destination{};
  uint64_t end = 0;   ///< The position behind these messages, or behind all if it isn't routed.
  delivery content{}; ///< Empty unless the queue is routed.
};

template <class F>
auto inspect(F& f, outgoing_batch& x) {
  return f(x.queue, x.type, x.destination, x.end, x.content);
}

struct outgoing_page {
  bool is_held = false;
  bool has_more = false;
  std::vector<outgoing_batch> batches{};
};

template <class F>
auto inspect(F& f, outgoing_page& x) {
  return f(x.is_held, x.has_more, x.batches);
}

} // namespace caucus::messaging
