#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/access/secrets.hpp"
#include "apps/kv/watch/watch_hub.hpp"

#include <caf/send.hpp>

namespace kv {

credentials make_credentials(std::string_view token, std::string_view certified_user) {
  constexpr std::string_view scheme = "Bearer ";
  if (token.starts_with(scheme))
    token.remove_prefix(scheme.size());
  return {token.empty() ? std::string{} : digest_of_token(token), std::string{certified_user}};
}

api_backend api_backend::acting_for(credentials caller) const {
  auto copy = *this;
  copy.caller_ = std::move(caller);
  return copy;
}

void api_backend::report_token_use() const {
  auto& renewals = services_->renewals;
  if (!caller_.token_digest.empty()
      && renewals.is_due(caller_.token_digest, token_renewals::clock::now()))
    store_->linearizable.tell(token_atom_v, caller_.token_digest,
                              static_cast<int64_t>(renewals.lifetime().count()));
}

void api_backend::ask_access(const store_caller& route, access_query query,
                             const access_callback& on_answer,
                             const error_callback& on_error) const {
  ask<access_answer>(route, on_answer, on_error, caller_, std::move(query));
}

void api_backend::require_root(const std::function<void()>& proceed,
                               const error_callback& on_error) const {
  // A node without a leader can still be backed up, as long as authentication is off there
  // and it knows of no newer users. With authentication, its users might be outdated.
  const bool is_local = cluster_->leader() == 0 && !services_->has_outdated_users();
  ask_access(
    is_local ? store_->local : store_->linearizable, {access_query::kind::root_user},
    [self = *this, is_local, proceed, on_error](const answer_origin&, const access_answer& answer) {
      if (!is_local || !answer.is_enabled)
        return proceed();
      self.ask_access(
        self.store_->linearizable, {access_query::kind::root_user},
        [proceed](const answer_origin&, const access_answer&) { proceed(); }, on_error);
    },
    on_error);
}

void api_backend::with_state_copy(const std::function<void(const answer_origin&, state_copy)>& use,
                                  const error_callback& on_error) const {
  const auto ticket = std::make_shared<state_copy_ticket>();
  const auto on_copied = [services = services_, ticket, use, on_error](const answer_origin& origin,
                                                                       const change_answer&) {
    const auto task = [ticket, use, on_error, origin] {
      if (auto copy = ticket->take())
        use(origin, *std::move(copy));
      else
        on_error(not_serving);
    };
    if (!services->maintenance.submit(task))
      on_error(too_many_requests);
  };
  require_root(
    [self = *this, ticket, on_copied, on_error] {
      self.ask<change_answer>(self.store_->local, on_copied, on_error, copy_atom_v,
                              ticket->number());
    },
    on_error);
}

void api_backend::send_to_hub(const watch_sink_ptr& sink,
                              std::optional<watch_request> request) const {
  const auto open = [hub = watches_, sink, request = std::move(request)](std::string user,
                                                                         bool has_bad_token) {
    caf::anon_send(hub, watch_open{sink, request, {std::move(user), has_bad_token}});
  };
  if (caller_.token_digest.empty())
    return open(caller_.user, false);
  ask_access(
    store_->local, {access_query::kind::any_user},
    [open](const answer_origin&, const access_answer& answer) { open(answer.caller, false); },
    [open, sink](const api_error& error) {
      if (error.text == to_api_error(store_error::invalid_token).text)
        open({}, true);
      else
        sink->refuse(catching_up);
    });
}

} // namespace kv
