#include "apps/kv/store_caller.hpp"

#include <caf/send.hpp>

namespace kv {

namespace {

class caller : public caf::event_based_actor {
public:
  using caf::event_based_actor::event_based_actor;

  caf::behavior make_behavior() override {
    return {[this](const store_call& task) { task.run(this); }};
  }
  const char* name() const override { return "store_caller"; }
};

} // namespace

store_caller::store_caller(caf::actor_system& system, store_actor store)
  : store_{std::move(store)}, actor_{system.spawn<caller>()} {}

store_caller::~store_caller() { caf::anon_send_exit(actor_, caf::exit_reason::user_shutdown); }

void store_caller::after(std::chrono::milliseconds delay, std::function<void()> callback) const {
  call({[delay, callback = std::move(callback)](caf::event_based_actor* self) {
    self->delayed_send(self, delay,
                       store_call{[callback](caf::event_based_actor*) { callback(); }});
  }});
}

void store_caller::call(store_call task) const { caf::anon_send(actor_, std::move(task)); }

} // namespace kv
