#pragma once

#include "actors/messages/error_words.hpp"
#include "actors/workers/on_worker.hpp"
#include "base/result.hpp"
#include "caucus/local_messages.hpp"
#include "caucus/messages.hpp"
#include "caucus/outcome_error.hpp"

#include <caf/event_based_actor.hpp>
#include <functional>

namespace caucus::cluster {

struct errand {
  std::function<void()> run;
};

} // namespace caucus::cluster

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_errands, 515)
CAUCUS_LOCAL_MESSAGE(caucus_errands, caucus::cluster::errand)
CAUCUS_END_LOCAL_MESSAGES(caucus_errands)

namespace caucus::cluster {

template <class T>
using callback = std::function<void(result<T>)>;

/// An actor on which plain objects live: it runs their functions one at a time, and asks other
/// actors for them. Nothing runs after its end.
class errand_runner final : public on_worker<caf::event_based_actor> {
public:
  using on_worker::on_worker;

  caf::behavior make_behavior() override;
  const char* name() const override { return "cluster"; }
  void on_exit() override;

  /// Any thread. The others are for errands.
  void post(std::function<void()> run);
  void after(std::chrono::milliseconds pause, std::function<void()> run);
  /// Of a clock that only this process has.
  [[nodiscard]] int64_t now_ns();

  template <class Answer>
  void ask(const caf::strong_actor_ptr& whom, caf::message what, const callback<Answer>& hear) {
    request(caf::actor_cast<caf::actor>(whom), caf::infinite, std::move(what))
      .then([hear](Answer& told) { hear(std::move(told)); },
            [hear](const caf::error& why) { hear(from_caf(why)); });
  }

  /// For a `command_listener`.
  std::function<void()> on_commands;
  std::function<void()> on_end;

private:
  static error from_caf(const caf::error& why);
};

/// Keeps a runner in memory, also after its end.
class runner_ptr {
public:
  explicit runner_ptr(caf::strong_actor_ptr who) : who_{std::move(who)} {}
  errand_runner* operator->() const { return static_cast<errand_runner*>(who_->get()); }
  [[nodiscard]] const caf::strong_actor_ptr& actor() const noexcept { return who_; }

private:
  caf::strong_actor_ptr who_;
};

/// Calls `done` exactly once: with `node_stopped` if all copies are dropped before.
template <class T>
callback<T> surely(callback<T> done) {
  const std::shared_ptr<callback<T>> owed{
    new callback<T>{std::move(done)}, [](callback<T>* x) {
      if (*x)
        (*x)(error{errc::node_stopped, "the node has stopped"});
      delete x;
    }};
  return [owed](result<T> told) {
    if (*owed)
      std::exchange(*owed, nullptr)(std::move(told));
  };
}

} // namespace caucus::cluster
