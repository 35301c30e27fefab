#include "actors/clients/client_connection.hpp"

#include "actors/clients/client_page_exchange.hpp"
#include "actors/clients/client_responder.hpp"
#include "actors/interfaces/error_words.hpp"

#include <caf/attachable.hpp>

namespace caucus {

namespace {

/// Attached to a replica's actor, to notify a client when the replica stops.
class exit_notifier final : public caf::attachable {
public:
  static constexpr size_t token_type = 0x63617664; // Differs from CAF's own token types.

  exit_notifier(std::string group, transport::client_link_ptr link)
    : group_{std::move(group)}, link_{std::move(link)} {}

  void actor_exited(const caf::error& failure, spelling::run_queue*) override {
    const bool has_failed = failure == caf::sec::runtime_error;
    link_->send(encode(0, has_failed
                            ? replica_ended{group_, errc::machine_failed, words_of(failure)}
                            : replica_ended{group_, errc::stopping, "the node is stopping"}));
  }
  bool matches(const token& candidate) override {
    return candidate.subtype == token_type && candidate.ptr == link_.get();
  }

private:
  const std::string group_;
  const transport::client_link_ptr link_;
};

client_refusal too_many_requests() {
  return {errc::proposal_dropped, "too many requests of this program are waiting; try again later"};
}

} // namespace

client_connection::client_connection(setup settings, transport::client_link_ptr link)
  : setup_{std::move(settings)},
    link_{std::move(link)},
    responder_{make_unscheduled<client_responder>(*setup_.system, link_, setup_.frame_bytes_max,
                                                  setup_.founding)} {}

bool client_connection::on_body(std::span<const std::byte> body,
                                const std::shared_ptr<const void>& memory) {
  auto request = decode_client_request(body, memory);
  if (!request)
    return false;
  auto& responder = static_cast<client_responder&>(*responder_->get());
  if (const auto* unknown = std::get_if<unknown_request>(&request->content)) {
    responder.refuse(request->number,
                     {errc::version_mismatch,
                      "this node's release knows no request " + std::to_string(unknown->tag)});
    return true;
  }
  if (const auto* page = std::get_if<page_request>(&request->content)) {
    serve_page(request->number, *page);
    return true;
  }
  const auto found = replicas_.find(request->group);
  const auto replica =
    found != replicas_.end() ? result{found->second} : setup_.find(request->group);
  if (!replica)
    responder.refuse(request->number, {replica.reason().code, replica.reason().what});
  else if (request->number != 0 && !responder.try_reserve())
    responder.refuse(request->number, too_many_requests());
  else
    forward(*request, *replica);
  if (replica && found == replicas_.end())
    // Only after forwarding, so that a replica that has already stopped gives its reason first.
    watch(request->group, *replica);
  return true;
}

void client_connection::serve_page(uint64_t number, const page_request& page) {
  auto& responder = static_cast<client_responder&>(*responder_->get());
  const auto self = "this is node " + std::to_string(setup_.self.value());
  if (number == 0) // The client wants no answer.
    return;
  if (page.node != 0 && node_id{page.node} != setup_.self)
    responder.refuse(number,
                     {errc::identity_mismatch,
                      self + ", not node " + std::to_string(page.node) + ", which was asked"});
  else if (!setup_.pages)
    responder.refuse(number, {errc::not_found, self + ", which has no pages"});
  else if (!responder.try_reserve())
    responder.refuse(number, too_many_requests());
  else
    setup_.pages(std::make_shared<client_page_exchange>(number, page, responder_));
}

void client_connection::forward(client_request& request, const caf::strong_actor_ptr& replica) {
  const auto id = caf::message_id{request.number}.with_normal_priority();
  std::visit(
    [&](auto& content) {
      using type = std::decay_t<decltype(content)>;
      if constexpr (!std::is_same_v<type, unknown_request> && !std::is_same_v<type, page_request>)
        replica->get()->enqueue(spelling::element(responder_, id, std::move(content)), nullptr);
    },
    request.content);
}

void client_connection::watch(const std::string& group, const caf::strong_actor_ptr& replica) {
  replicas_.emplace(group, replica);
  replica->get()->attach(std::make_unique<exit_notifier>(group, link_));
}

void client_connection::on_end(const error&) {
  for (const auto& [group, replica] : std::exchange(replicas_, {}))
    replica->get()->detach({exit_notifier::token_type, link_.get()});
}

} // namespace caucus
