#include "actors/classes/plain_calls.hpp"

#include "actors/workers/mailboxless_actor.hpp"
#include "actors/workers/worker.hpp"
#include "caucus/detail/classes/caf_request.hpp"

#include <caf/event_based_actor.hpp>
#include <condition_variable>
#include <iostream>

namespace caucus::classes {

class response_slot : public caf::ref_counted {
public:
  caf::actor_system* system = nullptr;
  std::mutex mutex;
  std::condition_variable filled;
  std::optional<raw_response> response; ///< Set once.
  std::vector<std::shared_ptr<response_callback>> callbacks;

  void fill(raw_response received) {
    std::unique_lock guard{mutex};
    response = std::move(received);
    const auto waiting = std::move(callbacks);
    guard.unlock();
    filled.notify_all();
    for (const auto& callback : waiting)
      run_later(callback);
  }

  /// Not on this thread, which may be a replica's.
  void run_later(const std::shared_ptr<response_callback>& callback) const {
    // The argument is there because CAF 0.17 dereferences a null tuple for functions without any.
    system->spawn([callback, received = *response](int) { run_callback(*callback, received); }, 0);
  }
};

namespace {

thread_local bool is_in_callback = false;

struct simulation_list {
  std::mutex mutex;
  std::map<const caf::actor_system*, simulated_waiting::runner> runners;
};

simulation_list& simulations() {
  static simulation_list all;
  return all;
}

/// Null for a real actor system.
simulated_waiting::runner find_runner(const caf::actor_system* system) {
  auto& all = simulations();
  const std::lock_guard guard{all.mutex};
  const auto found = all.runners.find(system);
  return found != all.runners.end() ? found->second : nullptr;
}

raw_response unknown_outcome(std::string why) { return {.failure = {.message = std::move(why)}}; }

/// The sender of one request from a plain thread.
class response_receiver final : public mailboxless_actor {
public:
  response_receiver(caf::actor_config& config, caf::intrusive_ptr<response_slot> slot)
    : mailboxless_actor{config}, slot_{std::move(slot)} {}
  ~response_receiver() override {
    if (slot_)
      slot_->fill(unknown_outcome("the handle has ended without an answer"));
  }

  const char* name() const override { return "response_receiver"; }

private:
  void handle(caf::mailbox_element_ptr element, spelling::run_queue* /*host*/) override {
    const auto& content = element->content();
    if (slot_ && content.match_elements<std::string>())
      std::exchange(slot_, {})->fill({call_outcome::value, content.get_as<std::string>(0)});
    else if (slot_ && content.match_elements<caf::error>())
      std::exchange(slot_, {})->fill(to_raw(home_system(), content.get_as<caf::error>(0)));
  }

  caf::intrusive_ptr<response_slot> slot_;
};

/// Handles keep the order of each sender's requests, so all receivers of a thread share an id. They
/// are in no registry, and never leave the process.
caf::actor_id sender_id_of_thread() {
  static std::atomic<caf::actor_id> next{caf::actor_id{1} << 62};
  thread_local const auto id = next++;
  return id;
}

} // namespace

void retain(caf::actor_control_block& object) noexcept { intrusive_ptr_add_ref(&object); }
void release(caf::actor_control_block& object) noexcept { intrusive_ptr_release(&object); }
void retain(response_slot& object) noexcept { object.ref(); }
void release(response_slot& object) noexcept { object.deref(); }

void throw_empty_handle() {
  throw std::logic_error{"this caucus::actor_ref or future_response is empty"};
}

simulated_waiting::simulated_waiting(const caf::actor_system& system, runner run_until)
  : system_{system} {
  const std::lock_guard guard{simulations().mutex};
  simulations().runners.emplace(&system_, std::move(run_until));
}

simulated_waiting::~simulated_waiting() {
  const std::lock_guard guard{simulations().mutex};
  simulations().runners.erase(&system_);
}

counted_pointer<response_slot> make_slot(caf::actor_system& system) {
  const auto slot = caf::make_counted<response_slot>();
  slot->system = &system;
  return slot.get();
}

counted_pointer<response_slot> start_call(const actor_pointer& to, encoded_request request) {
  auto* handle = to.get()->get();
  auto& system = handle->home_system();
  auto slot = make_slot(system);
  caf::actor_config config;
  auto sender = caf::make_actor<response_receiver, caf::strong_actor_ptr>(
    sender_id_of_thread(), system.node(), &system, config, slot.get());
  handle->enqueue(spelling::element(std::move(sender), caf::make_message_id(1), std::move(request)),
                  nullptr);
  return slot;
}

void fill(response_slot& slot, raw_response received) { slot.fill(std::move(received)); }

bool is_ready(response_slot& slot) {
  const std::lock_guard guard{slot.mutex};
  return slot.response.has_value();
}

void require_plain_thread() {
  if (is_in_callback || worker::answered() != nullptr)
    throw std::logic_error{"a handler or a callback must not wait for an actor: use "
                           "call::ask or actor_ref::send"};
}

raw_response wait_for(response_slot& slot) {
  if (!is_ready(slot)) {
    require_plain_thread();
    if (const auto run_until = find_runner(slot.system)) {
      run_until([held = counted_pointer{&slot}] { return is_ready(*held); });
      if (!is_ready(slot))
        return unknown_outcome("there is no answer after a minute of simulated time");
    }
  }
  std::unique_lock guard{slot.mutex};
  while (!slot.response)
    slot.filled.wait(guard);
  return *slot.response;
}

raw_response to_raw(const caf::actor_system& system, const caf::error& failure) {
  if (auto reason = refusal_of(failure))
    return {.outcome = call_outcome::refused, .failure = *std::move(reason)};
  auto made = unknown_outcome(render(system, failure));
  if (is_not_executed(failure))
    made.outcome = call_outcome::not_executed;
  return made;
}

void run_callback(response_callback& callback, raw_response received) {
  is_in_callback = true;
  try {
    callback.on_response(std::move(received));
  } catch (const std::exception& thrown) { // Nobody else could hear of it.
    std::cerr << "caucus: a callback threw: " << thrown.what() << '\n';
  } catch (...) {
    std::cerr << "caucus: a callback threw\n";
  }
  is_in_callback = false;
}

void call_when_ready(response_slot& slot, response_callback* owned) {
  std::shared_ptr<response_callback> callback{owned};
  const std::lock_guard guard{slot.mutex};
  if (slot.response)
    slot.run_later(callback);
  else
    slot.callbacks.push_back(std::move(callback));
}

} // namespace caucus::classes
