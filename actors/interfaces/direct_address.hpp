#pragma once

#include <caf/actor_cast.hpp>
#include <caf/send.hpp>

namespace caucus {

/// An actor that handles a message on its sender's thread if it is idle. That saves the mailbox and
/// often waking a thread (docs/adr/0037).
template <class Message>
class direct_receiver {
public:
  /// False: the actor is busy, or the message is too much work for another thread.
  [[nodiscard]] virtual bool try_claim_for(const Message& x) = 0;
  /// Handles the message, and ends the claim.
  virtual void handle_claimed(Message& x) noexcept = 0;

protected:
  ~direct_receiver() = default;
};

/// Where messages of one type go. They arrive in the order in which they are sent.
template <class Handle, class Message>
class direct_address {
public:
  direct_address() = default;
  /// Without `may_run_here`, all messages go through the mailbox.
  direct_address(Handle actor, bool may_run_here) : actor_{std::move(actor)} {
    if (may_run_here)
      direct_ =
        dynamic_cast<direct_receiver<Message>*>(caf::actor_cast<caf::abstract_actor*>(actor_));
  }

  [[nodiscard]] const Handle& actor() const noexcept { return actor_; }

  /// The caller holds no lock, because the actor may run here.
  void deliver(Message x) const {
    if (auto* claimed = claim_or_send(x))
      claimed->handle_claimed(x);
  }
  /// Fixes the message's place in the order. Unless this returns null, the caller has to call
  /// `handle_claimed`, and may give up a lock before.
  [[nodiscard]] direct_receiver<Message>* claim_or_send(Message& x) const {
    if (direct_ != nullptr && direct_->try_claim_for(x))
      return direct_;
    caf::anon_send(actor_, std::move(x));
    return nullptr;
  }

private:
  Handle actor_;
  direct_receiver<Message>* direct_ = nullptr;
};

} // namespace caucus
