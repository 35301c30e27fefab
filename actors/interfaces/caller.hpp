#pragma once

#include "actors/interfaces/admission.hpp"
#include "actors/interfaces/reply_address.hpp"

#include <mutex>

namespace caucus {

/// The outcomes of a batch, answered together once the last is known.
class batch_answer {
public:
  batch_answer(reply_address reply, size_t size)
    : reply_{std::move(reply)}, outcomes_(size), missing_{size} {}
  batch_answer(const batch_answer&) = delete;
  batch_answer& operator=(const batch_answer&) = delete;
  virtual ~batch_answer() = default;

  virtual void set(size_t position, outcome result, spelling::run_queue* waker) {
    std::lock_guard guard{mutex_};
    outcomes_[position] = std::move(result);
    if (--missing_ == 0)
      reply_.deliver(std::move(outcomes_), waker);
  }

private:
  std::mutex mutex_;
  reply_address reply_;
  std::vector<outcome> outcomes_;
  size_t missing_;
};

/// Who waits for one command's outcome, and the room it takes in the group's admission until then.
/// Answered exactly once: one that is dropped answers `unknown` by itself, so that no path can
/// forget a caller.
class caller {
public:
  caller() = default;
  caller(reply_address reply, std::shared_ptr<admission> room, uint64_t cost)
    : reply_{std::move(reply)}, room_{std::move(room)}, cost_{cost} {}
  caller(std::shared_ptr<batch_answer> batch, size_t position, caf::strong_actor_ptr asker,
         std::shared_ptr<admission> room, uint64_t cost)
    : batch_{std::move(batch)},
      position_{position},
      batch_asker_{std::move(asker)},
      room_{std::move(room)},
      cost_{cost} {}

  caller(caller&& other) noexcept = default;
  caller& operator=(caller&& other) noexcept {
    if (this != &other) {
      abandon();
      reply_ = std::move(other.reply_);
      batch_ = std::move(other.batch_);
      position_ = other.position_;
      batch_asker_ = std::move(other.batch_asker_);
      room_ = std::move(other.room_);
      cost_ = other.cost_;
    }
    return *this;
  }
  ~caller() { abandon(); }

  /// `waker`: see `reply_address::deliver`.
  void answer(outcome result, spelling::run_queue* waker = nullptr) {
    if (!room_)
      return;
    room_->give_back(cost_);
    room_.reset();
    if (batch_)
      std::exchange(batch_, nullptr)->set(position_, std::move(result), waker);
    else
      reply_.deliver(std::move(result), waker);
  }

  [[nodiscard]] bool is_waiting() const noexcept { return room_ != nullptr; }
  [[nodiscard]] const caf::strong_actor_ptr& asker() const noexcept {
    return batch_ ? batch_asker_ : reply_.asker();
  }

private:
  void abandon() {
    if (room_)
      answer({.kind = outcome_kind::unknown, .reason = errc::node_stopped});
  }

  reply_address reply_;
  std::shared_ptr<batch_answer> batch_;
  size_t position_ = 0;
  caf::strong_actor_ptr batch_asker_;
  std::shared_ptr<admission> room_; ///< Null: answered, or nobody.
  uint64_t cost_ = 0;
};

/// Whether the state machine has run the request, whatever its result.
inline bool has_reached_machine(const outcome& x) {
  return x.kind == outcome_kind::committed || x.reason == errc::rejected_by_machine
         || x.reason == errc::reply_lost;
}

inline outcome failed_outcome(errc reason, std::string detail = {}) {
  return {.kind = is_not_executed(reason) ? outcome_kind::not_executed : outcome_kind::unknown,
          .reason = reason,
          .detail = std::move(detail)};
}

/// The outcome of a call that the machine has refused.
inline outcome refusal_by_machine(errc reason, std::string detail) {
  if (reason != errc::call_deferred)
    return failed_outcome(reason, std::move(detail));
  auto deferral = failed_outcome(errc::machine_busy, std::move(detail));
  deferral.expected = 1;
  return deferral;
}

/// Whether only the call's actor has to wait, so that its sender should repeat it.
inline bool is_deferral(const outcome& x) {
  return x.reason == errc::machine_busy && x.expected == 1;
}

/// Why a replica can't go on, with what helps.
inline std::string with_remedy(const std::string& fault) {
  return fault
         + "; ask another node, and restart this one once the cause is gone: if a handler threw, "
           "with a corrected program";
}

/// What is asked of a replica that can't go on.
inline outcome refusal_of_quarantined(const std::string& reason) {
  return failed_outcome(errc::stopping, "this replica is quarantined: " + with_remedy(reason));
}

} // namespace caucus
