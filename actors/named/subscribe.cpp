// Subscriptions with a typed listener (caucus/subscribe.hpp).

#include "caucus/subscribe.hpp"

#include "actors/named/named_handle.hpp"
#include "caucus/outcome_error.hpp"

#include <caf/send.hpp>

namespace caucus {

/// The next message for a listener.
struct listener_update {
  caf::message content;
  bool is_last = false;
};

} // namespace caucus

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_listeners, 556)
CAUCUS_LOCAL_MESSAGE(caucus_listeners, caucus::listener_update)
CAUCUS_END_LOCAL_MESSAGES(caucus_listeners)

namespace caucus {

namespace {

using forwarder_actor = one_way_actor<listener_update>;

/// Turns outcomes into messages for the listener.
class typed_subscriber final : public subscriber {
public:
  explicit typed_subscriber(const subscribed_query& query)
    : row_{*query.row}, make_update_{query.make_update} {}

  /// Before the subscription begins.
  void forward_by(const forwarder_actor& forwarder) {
    forwarder_ = caf::actor_cast<caf::weak_actor_ptr>(forwarder);
  }

  void on_result(const outcome& x) override {
    const auto response = to_response(row_, x);
    send({response.match_elements<caf::error>() ? update_with(response.get_as<caf::error>(0))
                                                : make_update_(response)});
  }
  void on_end(const error& why) override {
    send({update_with(make_response_error(why.code, why.what)), true});
  }

private:
  static caf::message update_with(const caf::error& why) {
    return caf::make_message(caf::update_atom{}, why);
  }
  void send(listener_update x) const {
    if (const auto forwarder = caf::actor_cast<forwarder_actor>(forwarder_))
      caf::anon_send(forwarder, std::move(x));
  }

  const handler_row& row_;
  caf::message (*make_update_)(const caf::message&);
  caf::weak_actor_ptr forwarder_;
};

/// Sends each update to the listener, and asks for the next when the listener has answered. The
/// subscription lasts as long as this actor.
class update_forwarder final : public forwarder_actor::base {
public:
  update_forwarder(caf::actor_config& config, std::shared_ptr<subscriber> source,
                   caf::actor listener)
    : forwarder_actor::base{config}, source_{std::move(source)}, listener_{std::move(listener)} {}

  const char* name() const override { return "update_forwarder"; }

  behavior_type make_behavior() override {
    monitor(listener_);
    set_down_handler([this](const caf::down_msg&) { quit(); });
    return {[this](listener_update& x) {
      const auto go_on = [this, is_last = x.is_last] {
        is_last ? quit() : source_->request_next();
      };
      request(listener_, caf::infinite, std::move(x.content))
        .then(go_on, [go_on](const caf::error&) { go_on(); });
    }};
  }

  void on_exit() override {
    source_->cancel();
    source_.reset();
    listener_ = nullptr;
  }

private:
  std::shared_ptr<subscriber> source_;
  caf::actor listener_;
};

} // namespace

subscription open_subscription(const caf::strong_actor_ptr& actor, subscribed_query query) {
  auto* handle = actor ? actor->get() : nullptr;
  if (const auto* reading = dynamic_cast<reading_handle*>(handle))
    return open_subscription(reading->original(), std::move(query));
  auto* named = dynamic_cast<named_handle*>(handle);
  if ((named == nullptr && dynamic_cast<typed_handle*>(handle) == nullptr) || !query.listener)
    throw std::invalid_argument{"caucus::subscribe needs a listener, and a handle that a node or "
                                "caucus::connect has returned in this process"};
  const auto source = std::make_shared<typed_subscriber>(query);
  const auto forwarder = actor->home_system->spawn<update_forwarder>(source, query.listener);
  source->forward_by(forwarder);
  const target_callback start = [source, id = query.row->id,
                                 arguments =
                                   std::move(query.arguments)](const result<actor_target>& target) {
    if (!target)
      return source->on_end(target.reason());
    target->subscribe(source, id, arguments);
  };
  if (named != nullptr)
    named->find_target(start);
  else
    start(actor_target{actor});
  return subscription{caf::actor_cast<caf::actor>(forwarder)};
}

subscription& subscription::operator=(subscription&& other) noexcept {
  if (this != &other) {
    cancel();
    worker_ = std::move(other.worker_);
  }
  return *this;
}

void subscription::cancel() noexcept {
  if (const auto worker = std::exchange(worker_, nullptr))
    caf::anon_send_exit(worker, caf::exit_reason::user_shutdown);
}

} // namespace caucus
