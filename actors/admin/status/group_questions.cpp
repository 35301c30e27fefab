#include "actors/admin/status/group_questions.hpp"

#include "actors/workers/mailboxless_actor.hpp"

#include <caf/actor_cast.hpp>
#include <caf/make_actor.hpp>

namespace caucus {

/// The sender of the requests: collects what comes back on the threads that bring it.
class group_questions::collector final : public mailboxless_actor {
public:
  collector(caf::actor_config& config, size_t replicas, size_t requests,
            std::shared_ptr<page_callers> by, callback done)
    : mailboxless_actor{config},
      by_{std::move(by)},
      answers_(replicas),
      missing_{requests},
      done_{std::move(done)} {}

  /// Of the replica at `place`; a request's number is never 0.
  static caf::message_id number_of(size_t place, bool is_status) {
    return caf::message_id{2 * place + (is_status ? 2 : 1)}.with_normal_priority();
  }
  const char* name() const override { return "group_questions"; }

private:
  void handle(caf::mailbox_element_ptr told, spelling::run_queue*) override {
    std::unique_lock guard{mutex_};
    if (!done_)
      return;
    if (told->mid.is_response()) { // Else the time is over.
      take(*told);
      if (--missing_ > 0)
        return;
    }
    const auto done = std::exchange(done_, nullptr);
    auto answers = std::move(answers_);
    guard.unlock();
    by_->run([&] { done(std::move(answers)); });
  }
  void take(const caf::mailbox_element& told) {
    const auto& content = told.content();
    auto& answer = answers_.at((told.mid.request_id().integer_value() - 1) / 2);
    if (content.match_elements<group_members>())
      answer.members = content.get_as<group_members>(0);
    else if (content.match_elements<group_status>())
      answer.status = content.get_as<group_status>(0);
  }

  const std::shared_ptr<page_callers> by_;
  std::mutex mutex_; ///< Guards what follows.
  std::vector<replica_answer> answers_;
  size_t missing_;
  callback done_; ///< Null: it was called.
};

caf::strong_actor_ptr group_questions::collect(const group_actor& any, size_t replicas,
                                               size_t requests, std::chrono::milliseconds limit,
                                               callback done) {
  auto& system = caf::actor_cast<caf::abstract_actor*>(any)->home_system();
  caf::actor_config config;
  auto self = caf::make_actor<collector, caf::strong_actor_ptr>(
    system.next_actor_id(), system.node(), &system, config, replicas, requests, callers_,
    std::move(done));
  auto& clock = system.clock();
  clock.schedule_message(clock.now() + limit, self,
                         spelling::element(nullptr, caf::make_message_id(), status_request{}));
  return self;
}

void group_questions::ask(const std::vector<group_actor>& whom, about what,
                          std::chrono::milliseconds limit, callback done) {
  if (whom.empty()) {
    callers_->run([&] { done({}); });
    return;
  }
  const auto requests = whom.size() * (what == about::all ? 2 : 1);
  const auto self = collect(whom.front(), whom.size(), requests, limit, std::move(done));
  for (size_t i = 0; i < whom.size(); ++i) {
    auto* to = caf::actor_cast<caf::abstract_actor*>(whom[i]);
    to->enqueue(spelling::element(self, collector::number_of(i, false), members_request{}),
                nullptr);
    if (what == about::all)
      to->enqueue(spelling::element(self, collector::number_of(i, true), status_request{}),
                  nullptr);
  }
}

void group_questions::wait(const group_actor& any, std::chrono::milliseconds pause,
                           std::function<void()> done) {
  collect(any, 0, 1, pause, [done = std::move(done)](const auto&) { done(); });
}

void group_questions::close() { callers_->close(); }

} // namespace caucus
