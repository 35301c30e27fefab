#pragma once

#include "actors/modules/common/change_set.hpp"
#include "actors/outcomes/handler_watch.hpp"
#include "actors/upgrades/version_terms.hpp"

#include <atomic>
#include <list>

namespace caucus::modules {

/// What a handler of a named actor has made of an object. No record has changed yet.
struct handler_result {
  effects asked;
  state_operations::pointer state{};
  std::vector<uint64_t> owned{}; ///< The collections that the stored state has.
  std::string reply{};
  std::exception_ptr thrown{};
  bool loses_result = false; ///< The group's version can't hold all of the reply.
};

/// All that a handler's result depends on. It refers to the caller's values.
struct handler_input {
  const invocation& call;
  const std::optional<std::string>& stored;
  const upgrades::terms_ptr& terms;
  const apply_context& now;
  bool is_in_draft = false; ///< Otherwise it is a query on the committed state.
};

/// The handlers of one replica that are late, and their results until the call is repeated (ADR
/// 0080). The replica's machine, its drafts and the late threads share it. Thread-safe.
class late_calls {
public:
  struct call {
    std::string actor;
    const handler_row* row;
    std::string arguments;
    std::string visitor;
    std::optional<std::string> stored;
    upgrades::terms_ptr terms;
    apply_context now;
    bool is_in_draft;
    bool is_from_outside;
    uint64_t history;
    uint64_t first_effect_id;
    int64_t ready_ns = INT64_MAX;
    std::optional<handler_result> result{};
  };
  using call_ptr = std::shared_ptr<call>;

  [[nodiscard]] bool is_empty() const noexcept { return is_empty_.load(std::memory_order_relaxed); }

  /// The result of an earlier run of this call, if it still holds. Throws `call_deferred` while the
  /// call has to wait for a late one.
  [[nodiscard]] std::optional<handler_result> take_result(const handler_input& x);
  /// Whether this handler has lately been late for this actor.
  [[nodiscard]] bool is_known_as_slow(const invocation& x);
  /// Whether a late command has finished, and waits for the repetition of this call.
  [[nodiscard]] bool awaits(const invocation& x);
  /// Whether a late command keeps the actor from executing others.
  [[nodiscard]] bool holds(std::string_view actor);
  /// Late commands may give their effects the ids below this one.
  [[nodiscard]] uint64_t first_free_effect_id();

  /// Precondition: the watch's mutex is held.
  call_ptr add(const handler_input& x, uint64_t first_effect_id);
  /// `run_ns` is how long the handler has taken. Its result is ready after `delay_ns`.
  void finish(const call_ptr& late, handler_result made, int64_t run_ns, int64_t delay_ns);

  outcomes::handler_watch watch; ///< Its mutex guards all that follows.

private:
  /// Forgets what is too old, and returns the time.
  int64_t expire();
  [[nodiscard]] bool knows(std::string_view actor) const;

  std::atomic<bool> is_empty_{true};
  std::list<call_ptr> calls_;
  /// When each slow handler was last late, by actor.
  std::map<std::pair<std::string, const handler_row*>, int64_t> slow_;
};

} // namespace caucus::modules
