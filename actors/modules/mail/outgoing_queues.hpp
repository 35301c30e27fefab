#pragma once

#include "actors/modules/common/changed_keys.hpp"
#include "actors/modules/mail/commands.hpp"
#include "actors/modules/mail/heavy_senders.hpp"
#include "actors/records/record_store.hpp"
#include "caucus/state_machine.hpp"

#include <set>

namespace caucus::key_spaces {

inline constexpr messaging::key_space outgoing_message{'m'};

} // namespace caucus::key_spaces

namespace caucus::messaging {

/// The messages that a group has sent and that aren't acknowledged yet, in one queue for each
/// destination. The messages themselves are in the machine's table. Deterministic.
///
/// Messages are numbered within a stream. A queue begins a new stream in each term, so a group that
/// is recovered or restored never gives a number to a second message (ADR 0039).
///
/// A named actor that fills a queue gets a *lane*: a queue of its own to the same destination. So
/// its backlog doesn't delay the other actors of its shard (ADR 0056).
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
  outgoing_queues(records::record_store& table, std::string_view group);

  void set_opens_lanes(bool opens) noexcept { opens_lanes_ = opens; }
  void push(const apply_context& now, envelope x);
  /// The destination whose queue the message would go to, if that is full.
  [[nodiscard]] std::optional<std::string> full_queue_for(const handlers::addressed_message& x,
                                                          std::string_view sender) const;
  /// Whether the sender alone has a backlog for this message's destination that no fan-out
  /// explains. `sender` is empty for a plain group.
  [[nodiscard]] bool is_flooded_by(const handlers::addressed_message& x,
                                   std::string_view sender) const;
  /// Counts the sender's messages by destination. Returns false if there were too many to search.
  bool count_of(std::string_view sender, std::map<std::string, uint64_t>& into) const;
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
  /// A named actor whose lane is full. Empty if there is none.
  [[nodiscard]] std::string_view find_backlogged_sender() const;
  /// Empty if no queue is congested, and there is no lane.
  [[nodiscard]] std::string save_lanes() const;
  /// False if the bytes aren't those of these two functions. Empty bytes mean no queue.
  [[nodiscard]] bool load(std::string_view bytes, std::string_view lane_bytes);
  /// What a draft has changed since the last call. The counts of heavy senders stay with the
  /// leader.
  [[nodiscard]] std::string take_changes();
  void copy(std::string_view changes);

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
  struct lane {
    std::string sender{};
    /// To keep the sender's order, the lane waits until this queue is settled up to `shared_end`.
    uint64_t shared_queue = 0;
    uint64_t shared_end = 0;

    template <class F>
    friend auto inspect(F& f, lane& x) {
      return f(x.sender, x.shared_queue, x.shared_end);
    }
  };
  using queue_map = std::map<uint64_t, queue>;
  using queue_and_lane = std::pair<queue, std::optional<lane>>;

  [[nodiscard]] queue_key key_for(const handlers::addressed_message& x) const;
  queue_map::iterator open_queue(const queue_key& key);
  /// The id of the sender's lane or else of the shared queue; 0 if there is neither.
  [[nodiscard]] uint64_t find_queue(const queue_key& key, std::string_view sender) const;
  void enqueue(const apply_context& now, queued_message x);
  void append(const apply_context& now, queue_map::iterator to, queued_message x);
  /// Counts a message for a congested queue. Returns that queue, or a new lane for a heavy sender.
  queue_map::iterator count_sender(queue_map::iterator shared, const envelope& x);
  [[nodiscard]] static bool is_congested(const queue& x);
  [[nodiscard]] bool waits_for_shared_queue(uint64_t queue_id) const;
  /// Precondition: the queue is empty.
  void close_queue(queue_map::iterator which);
  /// Removes messages from the front as long as `take` returns true.
  void pop_while(queue_map::iterator from, const std::function<bool(queued_message&)>& take);
  [[nodiscard]] std::string stored_at(uint64_t queue_id, uint64_t position) const;
  /// Adds the queue to the indexes, or removes it, around a change.
  void index(const queue_map::value_type& x);
  void unindex(const queue_map::value_type& x);
  /// @returns the bytes of the messages.
  size_t read_batch(const queue& from, queue_cursor at, outgoing_batch& into) const;

  records::record_store& table_;
  uint64_t group_hash_;
  uint64_t last_queue_ = 0; ///< Ids aren't used twice.
  bool has_routes_ = false; ///< A destination was found once.
  queue_map queues_;
  std::map<std::string, uint32_t> shard_counts_; ///< By kind.

  std::map<uint64_t, lane> lanes_;            ///< By the id of the lane's queue.
  std::map<uint64_t, heavy_senders> senders_; ///< By the id of a congested queue.
  bool opens_lanes_ = false;
  changed_keys<uint64_t> changed_queues_{table_};
  changed_keys<std::string> changed_kinds_{table_};

  // Derived from `queues_` and `lanes_`.
  std::map<std::pair<std::string, std::string>, uint64_t> lane_ids_; ///< By destination and sender.
  std::map<queue_key, uint64_t> ids_;
  std::set<std::pair<int64_t, uint64_t>> by_age_; ///< The queues that have messages.
  std::set<uint64_t> full_;
  uint64_t size_ = 0;
};

} // namespace caucus::messaging
