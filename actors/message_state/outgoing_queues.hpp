#pragma once

#include "actors/message_state/formats.hpp"
#include "actors/tables/record_table.hpp"
#include "caucus/state_machine.hpp"

#include <set>

namespace caucus::messaging {

/// The messages that a group has sent and that aren't acknowledged yet, in one queue for each
/// destination. The messages themselves are in the machine's table. Deterministic.
///
/// Messages are numbered within a stream. A queue begins a new stream in each term, so a group that
/// is recovered or restored never gives a number to a second message (ADR 0039).
class outgoing_queues {
public:
  /// Commands from outside can't add to a queue that has so many messages, or bytes.
  static constexpr uint64_t messages_max = 10'000;
  static constexpr uint64_t bytes_max = uint64_t{16} << 20;
  /// A batch ends with the message that reaches one of these.
  static constexpr uint32_t batch_messages_max = 1000;
  static constexpr size_t batch_bytes_max = size_t{128} << 10;

  /// Takes a message that can't be delivered, the reason, and whether it may have been executed.
  using undeliverable = std::function<void(envelope, const std::string&, bool)>;

  /// `group`: the name of the group that sends.
  outgoing_queues(tables::record_table& table, std::string_view group);

  void push(const apply_context& now, envelope x);
  /// The destination whose queue the message would go to, if that is full.
  [[nodiscard]] std::optional<std::string>
  full_queue_for(const handlers::addressed_message& x) const;
  [[nodiscard]] bool has_full_queue() const noexcept { return !full_.empty(); }

  void settle(uint64_t queue_id, const receipt& x, const undeliverable& give_up);
  void resolve(const apply_context& now, const resolution& x, const undeliverable& give_up);

  [[nodiscard]] outgoing_page read(const outgoing_query& cursors) const;

  [[nodiscard]] uint64_t size() const noexcept { return size_; }
  /// When the oldest message was sent; 0 if there is none.
  [[nodiscard]] int64_t oldest_sent_ns() const {
    return by_age_.empty() ? 0 : by_age_.begin()->first;
  }
  [[nodiscard]] bool was_used() const noexcept { return last_queue_ != 0; }
  [[nodiscard]] bool has_routes() const noexcept { return has_routes_; }

  /// All but the messages.
  [[nodiscard]] std::string save() const;
  /// False if the bytes aren't those of `save`.
  [[nodiscard]] bool load(std::string_view bytes);

private:
  using queue_key = std::pair<queue_type, std::string>;

  struct queue {
    queue_key key{};
    uint64_t first = 0; ///< The position of its oldest message.
    uint64_t end = 0;
    uint64_t bytes = 0;
    int64_t first_sent_ns = 0;
    uint64_t stream = 0;      ///< Of the newest message.
    uint64_t stream_term = 0; ///< 0: the next message begins another stream.
    uint64_t last_number = 0;

    template <class F>
    friend auto inspect(F& f, queue& x) {
      return f(x.key, x.first, x.end, x.bytes, x.first_sent_ns, x.stream, x.stream_term,
               x.last_number);
    }
  };
  struct queued_message {
    uint64_t stream = 0;
    uint64_t number = 0;
    int64_t sent_ns = 0;
    envelope content{};

    template <class F>
    friend auto inspect(F& f, queued_message& x) {
      return f(x.stream, x.number, x.sent_ns, x.content);
    }
  };
  using queue_map = std::map<uint64_t, queue>;

  [[nodiscard]] queue_key key_for(const handlers::addressed_message& x) const;
  queue_map::iterator open_queue(const queue_key& key);
  void append(const apply_context& now, queue_map::iterator to, queued_message x);
  /// Removes messages from the front as long as `take` returns true.
  void pop_while(queue_map::iterator from, const std::function<bool(queued_message&)>& take);
  [[nodiscard]] std::string stored_at(uint64_t queue_id, uint64_t position) const;
  /// Adds the queue to the indexes, or removes it, around a change.
  void index(const queue_map::value_type& x);
  void unindex(const queue_map::value_type& x);
  /// @returns the bytes of the messages.
  size_t read_batch(const queue& from, queue_cursor at, outgoing_batch& into) const;

  tables::record_table& table_;
  uint64_t group_hash_;
  uint64_t last_queue_ = 0; ///< Ids aren't used twice.
  bool has_routes_ = false; ///< A destination was found once.
  queue_map queues_;
  std::map<std::string, uint32_t> shard_counts_; ///< By kind.

  // Derived from `queues_`.
  std::map<queue_key, uint64_t> ids_;
  std::set<std::pair<int64_t, uint64_t>> by_age_; ///< The queues that have messages.
  std::set<uint64_t> full_;
  uint64_t size_ = 0;
};

} // namespace caucus::messaging
