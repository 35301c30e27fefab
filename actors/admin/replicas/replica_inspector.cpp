#include "actors/admin/replicas/replica_inspector.hpp"

#include "actors/workers/mailboxless_actor.hpp"

#include <caf/actor_cast.hpp>

namespace caucus {

/// Acts as the sender of the requests, and collects the responses on the threads that deliver them.
class replica_inspector::collector final : public mailboxless_actor {
public:
  collector(caf::actor_config& config, std::shared_ptr<callback_gate> gate, callback done)
    : mailboxless_actor{config}, gate_{std::move(gate)}, done_{std::move(done)} {}

  const char* name() const override { return "group_questions"; }

private:
  void handle(caf::mailbox_element_ptr element, spelling::run_queue*) override {
    std::unique_lock guard{mutex_};
    if (!done_)
      return;
    if (element->mid.is_response()) { // Any other message is the timeout.
      store(*element);
      if (--outstanding_ > 0)
        return;
    }
    const auto done = std::exchange(done_, nullptr);
    guard.unlock();
    gate_->run([&] { done(answer_); });
  }
  void store(const caf::mailbox_element& element) {
    const auto& content = element.content();
    if (content.match_elements<group_members>())
      answer_.members = content.get_as<group_members>(0);
    else if (content.match_elements<group_status>())
      answer_.status = content.get_as<group_status>(0);
  }

  const std::shared_ptr<callback_gate> gate_;
  std::mutex mutex_;      ///< Guards what follows.
  replica_answer answer_; ///< Doesn't change once `done_` is null.
  int outstanding_ = 2;
  callback done_; ///< Null once it has been called.
};

void replica_inspector::query(const group_actor& replica, std::chrono::milliseconds timeout,
                              callback done) {
  auto* receiver = caf::actor_cast<caf::abstract_actor*>(replica);
  auto& system = receiver->home_system();
  const auto self = make_unscheduled<collector>(system, gate_, std::move(done));
  auto& clock = system.clock();
  clock.schedule_message(clock.now() + timeout, self,
                         spelling::element(nullptr, caf::make_message_id(), status_request{}));
  const auto id_of = [](uint64_t number) { return caf::message_id{number}.with_normal_priority(); };
  receiver->enqueue(spelling::element(self, id_of(1), members_request{}), nullptr);
  receiver->enqueue(spelling::element(self, id_of(2), status_request{}), nullptr);
}

void replica_inspector::close() { gate_->close(); }

} // namespace caucus
