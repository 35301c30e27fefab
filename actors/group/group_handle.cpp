#include "actors/group/group_handle.hpp"

#include <caf/actor_system.hpp>

namespace caucus {

namespace {

/// The room that a command or query takes.
template <class Request>
uint64_t cost_of(const Request& x) {
  return x.payload.size() + admission::overhead_bytes;
}

const shared_bytes& payload_of(const command& x) { return x.payload; }
const shared_bytes& payload_of(const shared_bytes& x) { return x; }

/// Takes a place among the commands, and nothing but the place.
bool is_without_payload(const spelling::content& content) {
  return content.match_elements<open_session>() || content.match_elements<close_session>()
         || content.match_elements<change_members>()
         || content.match_elements<transfer_leadership>() || content.match_elements<step_down>()
         || content.match_elements<take_snapshot>();
}

bool is_question(const spelling::content& content) {
  return content.match_elements<cancel>() || content.match_elements<status_request>()
         || content.match_elements<members_request>() || content.match_elements<leader_listener>()
         || content.match_elements<group_listener>() || content.match_elements<command_listener>();
}

} // namespace

group_handle::group_handle(caf::actor_config& cfg, limits bounds)
  : mailboxless_actor{cfg}, bounds_{std::move(bounds)} {}

void group_handle::attach(replica_actor replica) {
  std::unique_lock guard{mutex_};
  replica_ = std::move(replica);
}

void group_handle::close() {
  bounds_.room->close();
  std::unique_lock guard{mutex_};
  replica_ = nullptr;
}

void group_handle::remember(group_status status, group_members members) {
  std::unique_lock guard{mutex_};
  auto& last = change_last_word();
  last.status = std::move(status);
  last.members = std::move(members);
}

void group_handle::quarantine(group_status told) {
  bounds_.room->abandon();
  std::unique_lock guard{mutex_};
  replica_ = nullptr;
  auto& last = change_last_word();
  last.status.group = told.group;
  last.status.node = told.node;
  last.status.role = told.role;
  last.status.leader = 0;
  last.status.fault = with_remedy(told.fault);
  last.members.node = told.node;
  last.members.is_leader = false;
  last.members.leader = 0;
  last.members.fault = told.fault;
  last.fault = std::move(told);
}

std::optional<group_status> group_handle::fault() const {
  std::shared_lock guard{mutex_};
  return last_word_ ? last_word_->fault : std::nullopt;
}

group_handle::last_word group_handle::copy_last_word() const {
  std::shared_lock guard{mutex_};
  return last_word_ ? *last_word_ : last_word{};
}

group_handle::last_word& group_handle::change_last_word() {
  if (!last_word_)
    last_word_ = std::make_unique<last_word>();
  return *last_word_;
}

std::set<std::string> group_handle::message_types() const {
  return home_system().message_types<group_actor>();
}

replica_actor group_handle::target() const {
  std::shared_lock guard{mutex_};
  return replica_;
}

outcome group_handle::admit(uint64_t commands, uint64_t bytes, uint64_t largest) {
  if (bounds_.room->is_closed()) {
    auto known = fault();
    return known ? refusal_of_quarantined(known->fault) : failed_outcome(errc::stopping);
  }
  if (largest > bounds_.proposal_bytes_max)
    return failed_outcome(errc::proposal_too_large,
                          std::to_string(largest) + " bytes, more than proposal-bytes-max "
                            + std::to_string(bounds_.proposal_bytes_max)
                            + ": send less at once, or raise it on all nodes");
  if (!bounds_.room->can_ever_take(commands, bytes)) // Told to retry, its sender would for ever.
    return failed_outcome(
      errc::proposal_too_large,
      "a batch of " + std::to_string(commands) + " commands and " + std::to_string(bytes)
        + " bytes exceeds waiting-commands-max or uncommitted-bytes-max: send smaller batches");
  // A batch takes its room at once: half a batch would break its sender's order.
  if (!bounds_.room->take(commands, bytes))
    return failed_outcome(errc::proposal_dropped,
                          "too many commands or bytes are waiting in this group; try again later");
  return {.kind = outcome_kind::committed};
}

template <class Request>
outcome group_handle::admit_all(const std::vector<Request>& asked) {
  uint64_t bytes = 0;
  uint64_t largest = 0;
  for (const auto& one : asked) {
    const auto size = payload_of(one).size();
    bytes += size + admission::overhead_bytes;
    largest = std::max<uint64_t>(largest, size);
  }
  return admit(asked.size(), bytes, largest);
}

void group_handle::refuse(caf::mailbox_element& asked, outcome why) {
  auto reply = reply_address::of(asked, caf::strong_actor_ptr{ctrl()});
  const auto& content = asked.content();
  const auto is_batch = content.match_elements<command_batch>();
  const auto commands = is_batch ? content.get_as<command_batch>(0).commands.size()
                                 : size_t{content.match_elements<command>()};
  bounds_.metrics->outcomes.count(why, commands);
  if (is_batch)
    reply.deliver(std::vector<outcome>(commands, why));
  else if (content.match_elements<query_batch>())
    reply.deliver(std::vector<outcome>(content.get_as<query_batch>(0).payloads.size(), why));
  else
    reply.deliver(std::move(why));
}

void group_handle::handle(caf::mailbox_element_ptr element, spelling::run_queue* /*host*/) {
  auto& content = element->content();
  bool asks = false;
  outcome verdict{.kind = outcome_kind::committed};
  if (content.match_elements<command>()) {
    auto& asked = content.get_as<command>(0);
    verdict = admit(1, cost_of(asked), asked.payload.size());
  } else if (content.match_elements<query>()) {
    auto& asked = content.get_as<query>(0);
    verdict = admit(1, cost_of(asked), asked.payload.size());
  } else if (is_without_payload(content)) {
    verdict = admit(1, admission::overhead_bytes, 0);
  } else if (content.match_elements<read_snapshot>()) { // The answer is what takes memory.
    verdict = admit(1, snapshot_read_bytes_max + admission::overhead_bytes, 0);
  } else if (content.match_elements<command_batch>()) {
    verdict = admit_all(content.get_as<command_batch>(0).commands);
  } else if (content.match_elements<query_batch>()) {
    verdict = admit_all(content.get_as<query_batch>(0).payloads);
  } else if ((asks = is_question(content))) {
    if (!bounds_.room->take_question()) {
      refuse_with(*element,
                  caf::make_error(
                    caf::sec::runtime_error,
                    std::string{"too many requests are waiting in this group; try again later"}));
      return;
    }
  } else {
    refuse_with(*element, caf::make_error(caf::sec::unexpected_message));
    return;
  }
  if (verdict.kind != outcome_kind::committed) {
    refuse(*element, std::move(verdict));
    return;
  }
  if (auto to = target()) {
    caf::actor_cast<caf::abstract_actor*>(to)->enqueue(std::move(element), nullptr);
  } else {
    if (asks)
      bounds_.room->give_question_back();
    answer_without_replica(element);
  }
}

void group_handle::answer_without_replica(caf::mailbox_element_ptr& asked) {
  auto known = fault();
  auto& content = asked->content();
  if (known && content.match_elements<status_request>()) {
    reply_address::of(*asked, caf::strong_actor_ptr{ctrl()}).deliver(copy_last_word().status);
  } else if (known && content.match_elements<members_request>()) {
    reply_address::of(*asked, caf::strong_actor_ptr{ctrl()}).deliver(copy_last_word().members);
  } else if (known && content.match_elements<leader_listener>()) {
    auto& listener = content.get_as<leader_listener>(0);
    spelling::post(listener, ctrl(), leader_changed{.group = known->group});
  } else if (known && content.match_elements<group_listener>()) {
    spelling::post(
      content.get_as<group_listener>(0), ctrl(),
      group_changed{
        .group = known->group, .node = known->node, .role = known->role, .fault = known->fault});
  } else {
    refuse_with(*asked, caf::make_error(caf::sec::request_receiver_down));
  }
}

void group_handle::on_cleanup(const caf::error&) { close(); }

} // namespace caucus
