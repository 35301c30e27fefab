#pragma once

#include "caucus/error.hpp"
#include "caucus/local_messages.hpp"
#include "caucus/messages.hpp"

#include <mutex>

namespace caucus {

class subscriber;

/// A new subscription to a query.
struct subscription_added {
  uint64_t id = 0;
  std::shared_ptr<subscriber> who;
  shared_bytes query;
  uint32_t name_hash = 0; ///< Of a named actor; otherwise 0.
};
/// The subscriber can take another result.
struct subscription_ready {
  uint64_t id = 0;
};
struct subscription_removed {
  uint64_t id = 0;
};
/// INTERNAL: a pause is over.
struct subscription_poll_due {};
struct subscription_retry_due {};

using subscription_hub_actor =
  one_way_actor<subscription_added, subscription_ready, subscription_removed, subscription_poll_due,
                subscription_retry_due>;

/// One end of a subscription, which `typed_handle::subscribe` connects to a `subscription_hub`. The
/// hub calls the virtual functions, which mustn't wait. The other functions are thread-safe.
class subscriber : public std::enable_shared_from_this<subscriber> {
public:
  virtual ~subscriber() = default;

  /// The query's result, or why there is none for now. The next call waits for `request_next`.
  virtual void on_result(const outcome& x) = 0;
  /// About every 25 seconds, while the subscriber could take a result.
  virtual void on_idle() {}
  /// No further result can come. It isn't called after `cancel` has reached the hub.
  virtual void on_end(const error& why) = 0;

  /// A caller who waits for one result has a time limit, and is served sooner. Zero for all others.
  [[nodiscard]] virtual std::chrono::milliseconds time_limit() const { return {}; }

  void request_next();
  void cancel();
  /// `handle` is kept until `cancel`, because the hub ends with it.
  void connect(const subscription_hub_actor& hub, caf::strong_actor_ptr handle,
               subscription_added what);

private:
  std::mutex mutex_;
  subscription_hub_actor hub_;
  caf::strong_actor_ptr handle_;
  uint64_t id_ = 0;
  bool is_cancelled_ = false;
};

} // namespace caucus

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_subscriptions, 551)
CAUCUS_LOCAL_MESSAGE(caucus_subscriptions, caucus::subscription_added)
CAUCUS_LOCAL_MESSAGE(caucus_subscriptions, caucus::subscription_ready)
CAUCUS_LOCAL_MESSAGE(caucus_subscriptions, caucus::subscription_removed)
CAUCUS_LOCAL_MESSAGE(caucus_subscriptions, caucus::subscription_poll_due)
CAUCUS_LOCAL_MESSAGE(caucus_subscriptions, caucus::subscription_retry_due)
CAUCUS_END_LOCAL_MESSAGES(caucus_subscriptions)
