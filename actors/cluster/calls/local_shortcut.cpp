#include "actors/cluster/calls/local_shortcut.hpp"

#include "actors/cluster/rules/route_rules.hpp"
#include "actors/interfaces/caller.hpp"
#include "actors/replicated/subscriptions/subscription_hub.hpp"

namespace caucus::cluster {

namespace {

constexpr uint32_t shortcut_idle_checks = 10;

/// 0 for other requests, and for long polls, which have a timeout of their own.
size_t size_of_batch(const spelling::content& request) {
  if (request.match_elements<command_batch>())
    return request.get_as<command_batch>(0).commands.size();
  if (!request.match_elements<query_batch>())
    return 0;
  const auto& queries = request.get_as<query_batch>(0);
  return long_poll_ms(queries) == 0 ? queries.payloads.size() : 0;
}

} // namespace

local_shortcut& local_shortcut::of(const caf::strong_actor_ptr& handle) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-static-cast-downcast)
  return static_cast<local_shortcut&>(*handle->get());
}

bool local_shortcut::try_send(caf::mailbox_element_ptr& request, caf::actor_control_block* proxy) {
  const auto size = size_of_batch(request->content());
  const bool has_commands = request->content().match_elements<command_batch>();
  caf::strong_actor_ptr replica; // Released after the lock.
  std::unique_lock lock{mutex_};
  replica = permit_.replica.lock();
  if (size == 0 || !replica || (has_commands && !permit_.epoch) || !is_record_unchanged())
    return false;
  pending_.emplace(++last_number_,
                   pending_request{reply_address::of(*request, proxy), size, has_commands});
  request->mid = caf::make_message_id(last_number_);
  const bool was_idle = std::exchange(idle_checks_left_, shortcut_idle_checks) == 0;
  lock.unlock();
  request->sender = ctrl();
  if (was_idle)
    caf::anon_send(router_, shortcut_used{ctrl()});
  replica->get()->enqueue(std::move(request), nullptr);
  return true;
}

bool local_shortcut::is_record_unchanged() {
  const auto version = copy_->version();
  if (version != checked_version_ && copy_->find(group_) != permit_.record)
    return false;
  checked_version_ = version;
  return true;
}

void local_shortcut::handle(caf::mailbox_element_ptr response, spelling::run_queue* host) {
  std::unique_lock lock{mutex_};
  const auto found = pending_.extract(response->mid.request_id().integer_value());
  if (!found)
    return; // The timeout has answered it.
  auto& request = found.mapped();
  auto& content = response->content();
  std::vector<outcome> outcomes;
  if (content.match_elements<std::vector<outcome>>()) {
    outcomes = std::move(content.get_mutable_as<std::vector<outcome>>(0));
  } else {
    outcomes.assign(request.size,
                    failed_outcome(errc::node_stopped, "this node's replica has ended"));
    close(failure::refusal);
  }
  for (auto& x : outcomes) {
    if (hide_local(x.reason))
      close(failure::refusal);
    if (request.has_commands && hide_recovered(permit_.epoch, x))
      close(failure::recovery);
  }
  lock.unlock();
  request.reply.deliver(std::move(outcomes), host);
}

void local_shortcut::open(permit given) {
  const std::lock_guard guard{mutex_};
  if (failure_ != failure::none)
    return;
  permit_ = std::move(given);
  checked_version_ = 0;
}

void local_shortcut::close(failure cause) {
  permit_.replica = nullptr;
  failure_ = std::max(failure_, cause);
}

local_shortcut::failure local_shortcut::take_failure() {
  const std::lock_guard guard{mutex_};
  return std::exchange(failure_, failure::none);
}

bool local_shortcut::expire(int64_t now_ns) {
  std::unique_lock lock{mutex_};
  if (pending_.empty())
    return --idle_checks_left_ != 0;
  for (auto& [number, request] : pending_)
    if (request.deadline_ns == 0)
      request.deadline_ns = now_ns + permit_.timeout_ns;
  const bool is_overdue = pending_.begin()->second.deadline_ns <= now_ns;
  lock.unlock();
  if (is_overdue)
    fail_all(failure::timeout, failed_outcome(errc::timeout, "this node's replica doesn't answer"));
  return true;
}

void local_shortcut::stop(const std::string& reason) {
  fail_all(failure::refusal, failed_outcome(errc::node_stopped, reason));
}

void local_shortcut::fail_all(failure cause, const outcome& result) {
  std::unique_lock lock{mutex_};
  close(cause);
  auto failed = std::exchange(pending_, {});
  lock.unlock();
  for (auto& [number, request] : failed)
    request.reply.deliver(std::vector(request.size, result));
}

} // namespace caucus::cluster
