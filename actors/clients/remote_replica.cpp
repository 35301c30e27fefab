#include "actors/clients/remote_replica.hpp"

#include "actors/interfaces/caller.hpp"
#include "caucus/options.hpp"
#include "caucus/outcome_error.hpp"
#include "transport/wire_format.hpp"

#include <iterator>

namespace caucus {

namespace {

class replica_listener final : public transport::client_listener {
public:
  explicit replica_listener(caf::weak_actor_ptr replica) : replica_{std::move(replica)} {}

  bool on_body(std::span<const std::byte> body,
               const std::shared_ptr<const void>& memory) override {
    const auto replica = caf::actor_cast<caf::strong_actor_ptr>(replica_);
    return replica && static_cast<remote_replica*>(replica->get())->on_answer(body, memory);
  }
  void on_end(const error& failure) override {
    if (const auto replica = caf::actor_cast<caf::strong_actor_ptr>(replica_))
      static_cast<remote_replica*>(replica->get())->on_link_ended(failure);
  }

private:
  const caf::weak_actor_ptr replica_;
};

} // namespace

remote_replica::remote_replica(caf::actor_config& config, std::string group)
  : mailboxless_actor{config},
    group_{std::move(group)},
    body_bytes_max_{node_options{}.frame_bytes_max} {}

remote_replica::~remote_replica() {
  if (link_)
    link_->close({errc::cancelled, "the program has no more use for it"});
}

transport::client_listener_ptr remote_replica::make_listener() const {
  return std::make_shared<replica_listener>(caf::weak_actor_ptr{ctrl()});
}

void remote_replica::handle(caf::mailbox_element_ptr element, spelling::run_queue*) {
  const auto& content = element->content();
  if (content.match_elements<command_batch>()) {
    const auto& message = content.get_as<command_batch>(0);
    send_request(*element, message, answer_tag::outcomes, message.commands.size());
  } else if (content.match_elements<query_batch>()) {
    const auto& message = content.get_as<query_batch>(0);
    send_request(*element, message, answer_tag::outcomes, message.payloads.size());
  } else if (content.match_elements<open_session>()) {
    send_request(*element, content.get_as<open_session>(0), answer_tag::outcome);
  } else if (content.match_elements<close_session>()) {
    send_request(*element, content.get_as<close_session>(0), answer_tag::outcome);
  } else if (content.match_elements<handlers_request>()) {
    send_request(*element, handlers_request{}, answer_tag::handlers);
  } else if (content.match_elements<members_request>()) {
    send_request(*element, members_request{}, answer_tag::members);
  } else {
    refuse_with(*element, caf::make_error(caf::sec::unexpected_message));
  }
}

template <class T>
void remote_replica::send_request(const caf::mailbox_element& element, const T& message,
                                  answer_tag expected, size_t outcomes) {
  uint64_t number = 0;
  if (element.sender && element.mid.is_request()) {
    const std::lock_guard guard{mutex_};
    number = ++last_number_;
    pending_.emplace(number, pending_request{element.sender, element.mid, expected, outcomes});
  }
  const auto fail = [&](const client_refusal& refused) {
    if (const auto request = extract_pending(number))
      refuse(*request, refused);
  };
  auto frame = encode({number, group_}, message);
  const auto body_bytes = frame.size - transport::frame_header_bytes;
  if (body_bytes > body_bytes_max_)
    fail({errc::proposal_too_large, "a request of " + std::to_string(body_bytes)
                                      + " bytes exceeds the node's " + "frame-bytes-max "
                                      + std::to_string(body_bytes_max_)});
  else if (!link_->send(std::move(frame)))
    fail({errc::leadership_lost, "the connection to the node has ended"});
}

std::optional<remote_replica::pending_request> remote_replica::extract_pending(uint64_t number) {
  const std::lock_guard guard{mutex_};
  auto found = pending_.extract(number);
  return found ? std::optional{std::move(found.mapped())} : std::nullopt;
}

void remote_replica::refuse(const pending_request& pending, const client_refusal& refused) {
  switch (pending.expected) {
    case answer_tag::outcomes:
      return respond(pending, std::vector<outcome>(pending.outcomes,
                                                   failed_outcome(refused.code, refused.reason)));
    case answer_tag::outcome: return respond(pending, failed_outcome(refused.code, refused.reason));
    // A handlers or members request gets a `caf::error`, which shows whether the node is stopping.
    default:
      return respond(
        pending,
        caf::make_message(refused.code == errc::stopping
                            ? make_response_error(refused.code, refused.reason)
                            : caf::make_error(caf::sec::cannot_connect_to_node, refused.reason)));
  }
}

bool remote_replica::on_answer(std::span<const std::byte> body,
                               const std::shared_ptr<const void>& memory) {
  auto decoded = decode_client_answer(body, memory);
  if (!decoded)
    return false;
  if (const auto* ended = std::get_if<replica_ended>(&decoded->content)) {
    if (ended->group == group_)
      cleanup(ended->code == errc::stopping
                ? caf::error{caf::exit_reason::user_shutdown}
                : caf::make_error(caf::sec::runtime_error, ended->reason),
              nullptr);
    return true;
  }
  if (auto* outcomes = std::get_if<batch_outcomes>(&decoded->content))
    return on_outcomes(decoded->number, *outcomes);
  const auto request = extract_pending(decoded->number);
  if (!request)
    return false;
  if (const auto* refused = std::get_if<client_refusal>(&decoded->content)) {
    refuse(*request, *refused);
    return true;
  }
  if (decoded->content.index() != static_cast<size_t>(request->expected)) {
    refuse(*request, {errc::leadership_lost, "the node's answer is one to something else"});
    return false;
  }
  if (auto* served = std::get_if<served_group>(&decoded->content)) {
    body_bytes_max_ = served->frame_bytes_max;
    respond(*request, std::move(served->handlers));
  } else if (auto* members = std::get_if<group_members>(&decoded->content)) {
    respond(*request, std::move(*members));
  } else {
    respond(*request, std::get<outcome>(std::move(decoded->content)));
  }
  return true;
}

bool remote_replica::on_outcomes(uint64_t number, batch_outcomes& batch) {
  std::optional<pending_request> done;
  {
    const std::lock_guard guard{mutex_};
    const auto found = pending_.find(number);
    if (found == pending_.end())
      return false;
    auto& [sender, id, expected, count, received] = found->second;
    const auto received_count = received.size() + batch.outcomes.size();
    if (expected != answer_tag::outcomes
        || (batch.is_last ? received_count != count : received_count >= count))
      return false; // The connection is closed, which fails all pending requests.
    if (received.empty())
      received = std::move(batch.outcomes);
    else
      std::move(batch.outcomes.begin(), batch.outcomes.end(), std::back_inserter(received));
    if (!batch.is_last)
      return true;
    done = std::move(found->second);
    pending_.erase(found);
  }
  respond(*done, std::move(done->received));
  return true;
}

void remote_replica::on_link_ended(const error& failure) {
  // Terminate first, so that monitors drop this proxy before they see the errors below, and then
  // ignore them.
  cleanup(caf::exit_reason::remote_link_unreachable, nullptr);
  decltype(pending_) abandoned;
  {
    const std::lock_guard guard{mutex_};
    abandoned.swap(pending_);
  }
  for (const auto& [number, pending] : abandoned)
    refuse(pending,
           {errc::leadership_lost, "the connection to the node has ended: " + failure.what});
}

} // namespace caucus
