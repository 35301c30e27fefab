#include "actors/admin/replicas/replica_inspector.hpp"

#include "actors/workers/mailboxless_actor.hpp"

#include <caf/actor_cast.hpp>
#include <caf/make_actor.hpp>

namespace caucus {

/// Acts as the sender of the requests, and collects the responses on the threads that deliver them.
class replica_inspector::collector final : public mailboxless_actor {
public:
  collector(caf::actor_config& config, size_t replicas, size_t requests,
            std::shared_ptr<callback_gate> gate, callback done)
    : mailboxless_actor{config},
      gate_{std::move(gate)},
      answers_(replicas),
      outstanding_{requests},
      done_{std::move(done)} {}

  /// Encodes the replica's position and the request's type in the request id, which must not be 0.
  static caf::message_id request_id_of(size_t position, bool is_status) {
    return caf::message_id{2 * position + (is_status ? 2 : 1)}.with_normal_priority();
  }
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
    auto answers = std::move(answers_);
    guard.unlock();
    gate_->run([&] { done(std::move(answers)); });
  }
  void store(const caf::mailbox_element& element) {
    const auto& content = element.content();
    auto& answer = answers_.at((element.mid.request_id().integer_value() - 1) / 2);
    if (content.match_elements<group_members>())
      answer.members = content.get_as<group_members>(0);
    else if (content.match_elements<group_status>())
      answer.status = content.get_as<group_status>(0);
  }

  const std::shared_ptr<callback_gate> gate_;
  std::mutex mutex_; ///< Guards what follows.
  std::vector<replica_answer> answers_;
  size_t outstanding_;
  callback done_; ///< Null once it has been called.
};

caf::strong_actor_ptr replica_inspector::collect(const group_actor& any_replica, size_t replicas,
                                                 size_t requests, std::chrono::milliseconds timeout,
                                                 callback done) {
  auto& system = caf::actor_cast<caf::abstract_actor*>(any_replica)->home_system();
  caf::actor_config config;
  auto self = caf::make_actor<collector, caf::strong_actor_ptr>(
    system.next_actor_id(), system.node(), &system, config, replicas, requests, gate_,
    std::move(done));
  auto& clock = system.clock();
  clock.schedule_message(clock.now() + timeout, self,
                         spelling::element(nullptr, caf::make_message_id(), status_request{}));
  return self;
}

void replica_inspector::query(const std::vector<group_actor>& replicas, scope wanted,
                              std::chrono::milliseconds timeout, callback done) {
  if (replicas.empty()) {
    gate_->run([&] { done({}); });
    return;
  }
  const auto requests = replicas.size() * (wanted == scope::all ? 2 : 1);
  const auto self = collect(replicas.front(), replicas.size(), requests, timeout, std::move(done));
  for (size_t i = 0; i < replicas.size(); ++i) {
    auto* replica = caf::actor_cast<caf::abstract_actor*>(replicas[i]);
    replica->enqueue(spelling::element(self, collector::request_id_of(i, false), members_request{}),
                     nullptr);
    if (wanted == scope::all)
      replica->enqueue(spelling::element(self, collector::request_id_of(i, true), status_request{}),
                       nullptr);
  }
}

void replica_inspector::wait(const group_actor& any_replica, std::chrono::milliseconds delay,
                             std::function<void()> done) {
  collect(any_replica, 0, 1, delay, [done = std::move(done)](const auto&) { done(); });
}

void replica_inspector::close() { gate_->close(); }

} // namespace caucus
