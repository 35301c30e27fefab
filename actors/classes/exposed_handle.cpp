// The side of caucus/publish.hpp that is published.

#include "actors/call/envelope.hpp"
#include "actors/call/visitor.hpp"
#include "actors/named/named_handle.hpp"
#include "actors/workers/thrown.hpp"
#include "caucus/publish.hpp"

namespace caucus::classes {

namespace {

/// Passes exposed messages on to a class's handle, on their sender's thread. Answers come in its
/// own name, because CAF lets a remote program send to every actor that has answered it. It is no
/// `mailboxless_actor`, which would answer CAF's system messages. Thread-safe.
class exposed_handle final : public spelling::plain_actor {
public:
  exposed_handle(caf::actor_config& config, caf::weak_actor_ptr actor, const handler_table* table)
    : plain_actor{config}, actor_{std::move(actor)}, table_{*table} {}

  using plain_actor::enqueue;
  spelling::enqueued enqueue(caf::mailbox_element_ptr element,
                             spelling::run_queue* /*host*/) override {
    if (const auto row = admit(element->content()))
      pass_on(*element, **row);
    else
      refuse(*element, row.reason());
    return spelling::enqueued(true);
  }
  const char* name() const override { return "exposed"; }
  /// CAF 1.x calls this for each new actor.
  void setup_metrics() {}

private:
  /// The positions in a request of `exposed_actor`.
  enum part : uint8_t { signature_part, result_part, arguments_part };

  /// Null unless a caller without roles may send the message.
  [[nodiscard]] const handler_row* find_exposed(const std::string& signature) const {
    for (const auto& message : table_.exposed_messages())
      if (const auto* row = table_.find(message.id); row->name == signature)
        return message.rule.allows_callers || message.rule.allows_everybody ? row : nullptr;
    return nullptr;
  }

  [[nodiscard]] result<const handler_row*> admit(const spelling::content& request) const {
    const auto invalid = [](std::string why) {
      return error{errc::invalid_proposal, std::move(why)};
    };
    if (!request.match_elements<std::string, std::string, std::string>())
      return invalid("a published actor takes only its class's exposed messages; send them "
                     "through caucus::actor_ref_of");
    const auto& signature = request.get_as<std::string>(signature_part);
    const auto* row = find_exposed(signature);
    if (row == nullptr)
      return invalid("the published actor has no exposed message " + signature);
    const handler_row expected{
      .id = row->id, .name = signature, .result = request.get_as<std::string>(result_part)};
    if (auto why = objection_to({.commands = {row->id}, .queries = {}, .results = {row->result}},
                                {&expected, 1});
        !why.empty())
      return invalid(std::move(why));
    try { // A command that can't be read would stop the group on every node.
      if (row->can_read(request.get_as<std::string>(arguments_part)))
        return row;
    } catch (...) { // From a constructor of the application.
      return invalid("the arguments of " + signature + " can't be read: " + describe_thrown());
    }
    return invalid("the arguments of " + signature
                   + " can't be read; build both programs with the same class");
  }

  void pass_on(const caf::mailbox_element& element, const handler_row& row) {
    // Without this prefix, handlers would see a trusted sender.
    static const auto as_caller =
      visitor_prefix(messaging::encode(handlers::visitor{.user = end_user::caller()}));
    const auto request = std::make_shared<caf::mailbox_element_ptr>(spelling::element(
      element.sender, element.mid,
      encoded_request{row.id, element.content().get_as<std::string>(arguments_part)}));
    const auto send = [this, self = caf::strong_actor_ptr{ctrl()}, request,
                       &row](const result<actor_target>& target) {
      if (target)
        target->group().pass_on(**request, row, {}, target->prefix + as_caller, self);
      else
        refuse(**request, target.reason());
    };
    const auto actor = caf::actor_cast<caf::strong_actor_ptr>(actor_);
    if (!actor)
      send(error{errc::stopping, "the publishing program has dropped its handle of the actor"});
    else if (const auto* named = dynamic_cast<const named_handle*>(actor->get()))
      named->find_target(send);
    else
      send(actor_target{actor});
  }

  void refuse(caf::mailbox_element& request, const error& why) {
    reply_address::of(request, caf::strong_actor_ptr{ctrl()})
      .deliver(make_response_error(why.code, why.what));
  }

  /// A `typed_handle` or a `named_handle`. CAF keeps a published actor until its system ends, which
  /// waits for the clients of all handles. So a strong pointer would keep the program from ending.
  const caf::weak_actor_ptr actor_;
  const handler_table& table_;
};

} // namespace

exposed_actor make_exposed_actor(const actor_pointer& actor, const handler_table& table) {
  caf::strong_actor_ptr handle{actor.get()};
  if (const auto* reading = dynamic_cast<const reading_handle*>(handle->get()))
    handle = reading->original();
  return caf::actor_cast<exposed_actor>(make_unscheduled<exposed_handle>(
    handle->get()->home_system(), caf::actor_cast<caf::weak_actor_ptr>(handle), &table));
}

} // namespace caucus::classes
