#pragma once

#include "actors/messaging/formats.hpp"
#include "actors/modules/common/changed_keys.hpp"
#include "actors/records/record_store.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space parked_item{'p'};

} // namespace caucus::key_spaces

namespace caucus::messaging {

/// Stored, so append only.
enum class pause_cause : uint8_t {
  resumed, ///< The actor is working off what was parked.
  operator_request,
  message_flood,
  timer_flood,
  // These two end by themselves.
  slow_handler,
  upgrade,
};

/// Completes the sentence "the actor is paused, because ".
std::string_view explain_pause(pause_cause cause);

/// A timer or a message that has reached a paused actor.
struct parked_item {
  uint64_t timer = 0; ///< The timer's number, or 0 for a message.
  envelope message{};
};

template <class F>
auto inspect(F& f, parked_item& x) {
  return f(x.timer, x.message);
}

/// A group's paused actors, each with a queue of parked items in the table. Replicated and
/// deterministic.
class paused_actors {
public:
  static constexpr size_t actors_max = 1000;

  struct actor_queue {
    pause_cause cause = pause_cause::resumed;
    uint64_t first = 0;
    uint64_t end = 0;
    uint64_t discard_end = 0; ///< The items before this position belong to an erased actor.

    [[nodiscard]] bool is_discarding() const noexcept { return first < discard_end; }
    [[nodiscard]] bool is_waiting() const noexcept { return cause >= pause_cause::slow_handler; }
    [[nodiscard]] bool has_work() const noexcept {
      return cause == pause_cause::resumed || is_discarding();
    }

    template <class F>
    friend auto inspect(F& f, actor_queue& x) {
      return f(x.cause, x.first, x.end, x.discard_end);
    }
  };
  using queue_map = std::map<std::string, actor_queue, std::less<>>;

  explicit paused_actors(records::record_store& table) : table_{table} {}

  /// Returns false if too many actors are paused.
  bool pause(std::string_view actor, pause_cause cause);
  void resume(std::string_view actor);
  void discard_parked(std::string_view actor);

  /// Null unless the actor is paused or has parked items. New items must then be parked as well.
  [[nodiscard]] const actor_queue* find(std::string_view actor) const {
    const auto found = queues_.find(actor);
    return found == queues_.end() ? nullptr : &found->second;
  }
  /// Precondition: `find` finds the actor.
  void park(std::string_view actor, const parked_item& item);
  /// For an item that has been deferred. It may have come from `pop`.
  void park_first(std::string_view actor, pause_cause cause, const parked_item& item);
  /// These two need an actor whose queue has work.
  [[nodiscard]] parked_item front(std::string_view actor) const;
  void pop(std::string_view actor);

  [[nodiscard]] const queue_map& all() const noexcept { return queues_; }
  using changes = changed_items<std::string, actor_queue>;
  [[nodiscard]] std::optional<changes> take_changes() {
    return changed_.is_empty() ? std::nullopt : std::optional{changed_.take_from(queues_)};
  }
  void copy(changes taken) { copy_items(std::move(taken), queues_); }
  void restore(queue_map queues) { queues_ = std::move(queues); }

private:
  void forget_if_done(queue_map::iterator which);

  records::record_store& table_;
  queue_map queues_;
  changed_keys<std::string> changed_{table_};
};

} // namespace caucus::messaging
