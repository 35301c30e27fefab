// The side of caucus/publish.hpp that calls a published actor.

#include "actors/call/envelope.hpp"
#include "actors/interfaces/error_words.hpp"
#include "actors/replicated/handles/typed_handle.hpp"
#include "actors/replicated/remote/connected_handle.hpp"
#include "base/assert.hpp"
#include "caucus/options.hpp"
#include "caucus/publish.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus::classes {

namespace {

/// The outcome for which `to_response` gives this error of a published actor, or of CAF.
outcome outcome_of_failure(const caf::error& why) {
  if (refusal_of(why)) {
    std::string reply;
    handlers::write_error(why, reply);
    return {.kind = outcome_kind::committed, .reply = shared_bytes::copy_of(reply)};
  }
  if (why == caf::sec::request_timeout)
    return failed_outcome(errc::timeout, "the published actor hasn't answered in time");
  auto failure = to_error(why);
  return failed_outcome(failure.code, std::move(failure.what));
}

/// Takes the place of a `replicated_client` behind a `typed_handle`, which bounds what waits here.
/// It has no session, so it never repeats a request. Runs on the application's scheduler, and ends
/// when its handle is gone and all requests are answered.
class exposed_client final : public caf::event_based_actor {
public:
  exposed_client(caf::actor_config& config, caf::actor published, std::chrono::milliseconds timeout)
    : caf::event_based_actor{config}, published_{std::move(published)}, timeout_{timeout} {}

  caf::behavior make_behavior() override {
    set_down_handler([this](const caf::down_msg&) { on_connection_lost(); });
    monitor(published_);
    return {[this](const typed_request& x) { pass_on(x); },
            [this](client_finish) {
              is_finishing_ = true;
              quit_if_done();
            }};
  }
  const char* name() const override { return "exposed_client"; }
  void on_exit() override {
    published_ = nullptr;
    waiting_.clear();
  }

private:
  void pass_on(const typed_request& x) {
    if (!published_)
      return x.who->answer(failed_outcome(
        errc::stopping, "the connection to the published actor is lost; connect again"));
    const auto call = call_envelope::parse(x.bytes.view());
    CAUCUS_ASSERT(call);
    waiting_.insert(x.who);
    request(published_, timeout_, x.row->name, x.row->result, std::string{call->arguments})
      .then(
        [this, who = x.who](const std::string& value) {
          answer(who,
                 {.kind = outcome_kind::committed, .reply = shared_bytes::copy_of('\0' + value)});
        },
        [this, who = x.who](const caf::error& why) { answer(who, outcome_of_failure(why)); });
  }

  void answer(const std::shared_ptr<caller>& who, outcome result) {
    who->answer(std::move(result));
    waiting_.erase(who);
    quit_if_done();
  }

  /// CAF would let the requests that are under way wait for their timeout.
  void on_connection_lost() {
    published_ = nullptr;
    for (const auto& who : std::exchange(waiting_, {}))
      who->answer(failed_outcome(
        errc::leadership_lost, "the connection to the published actor was lost before its answer"));
    quit_if_done();
  }

  void quit_if_done() {
    if (is_finishing_ && waiting_.empty())
      quit();
  }

  caf::actor published_; ///< Null once it is down.
  const std::chrono::milliseconds timeout_;
  std::set<std::shared_ptr<caller>> waiting_;
  bool is_finishing_ = false;
};

} // namespace

actor_pointer make_exposed_client(const exposed_actor& actor, const handler_table& table,
                                  std::chrono::milliseconds timeout) {
  if (!actor)
    throw std::invalid_argument{"caucus::actor_ref_of needs an actor, but the handle is null"};
  auto& system = actor.home_system();
  if (!spelling::can_write<handlers_request>(system)) // CAF 1.x couldn't read Caucus's errors.
    return make_refusing_handle(
             system, table.rows,
             {errc::invalid_argument, "the actor system needs a caucus::config, or caucus::setup"})
      .get();
  const node_options defaults;
  typed_handle::setup handle;
  handle.table.rows = table.rows;
  handle.client = caf::actor_cast<client_actor>(
    system.spawn<exposed_client>(caf::actor_cast<caf::actor>(actor), timeout));
  handle.room =
    std::make_shared<admission>(defaults.waiting_commands_max, defaults.uncommitted_bytes_max,
                                std::make_shared<budget>(defaults.uncommitted_bytes_max));
  handle.request_bytes_max = proposal_bytes_limit;
  // With a client, the handle tells its fault only to subscribers.
  handle.fault = {errc::invalid_argument,
                  "a published actor has no subscriptions; use caucus::connect"};
  return make_unscheduled<typed_handle>(system, std::move(handle)).get();
}

} // namespace caucus::classes
