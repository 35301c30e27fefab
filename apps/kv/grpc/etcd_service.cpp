#include "apps/kv/grpc/etcd_service.hpp"

#include <algorithm>
#include <unordered_map>

namespace kv {

api_backend::error_callback error_callback_for(const rpc::call_ptr& call) {
  return [call](const api_error& error) { finish_with_error(call, error); };
}

client_callbacks callbacks_for(const rpc::call_ptr& call) {
  client_callbacks client;
  client.refuse = error_callback_for(call);
  client.disconnect = [call] { call->cancel(); };
  client.keep_until_sent = [call](std::shared_ptr<void> kept) {
    call->on_progress([kept = std::move(kept)] {});
  };
  return client;
}

credentials credentials_of(const rpc::call& call) {
  auto token = call.metadata("token");
  if (token.empty())
    token = call.metadata("authorization");
  return make_credentials(token, call.certified_user());
}

const etcd_service::method* etcd_service::find_method(std::string_view name) {
  static const auto by_name = [] {
    std::unordered_map<std::string_view, const method*> index;
    for (const auto& entry : methods())
      index[entry.name] = &entry;
    return index;
  }();
  const auto found = by_name.find(name);
  return found == by_name.end() ? nullptr : found->second;
}

const etcd_service::method* etcd_service::find_gateway_method(std::string_view path) {
  // etcd serves these three calls at a second, older path.
  if (path == "kv/lease/revoke" || path == "kv/lease/timetolive" || path == "kv/lease/leases")
    path.remove_prefix(path.find("lease"));
  const auto& all = methods();
  const auto found = std::ranges::find(all, path, &method::path);
  return found == all.end() ? nullptr : &*found;
}

void etcd_service::serve(const rpc::call_ptr& call) const {
  if (cluster_->is_leaderless() && wants_leader(*call))
    return finish_with_error(call, no_leader);
  const auto* found = find_method(call->method());
  if (found == nullptr)
    return finish_with_error(call, unimplemented_call);
  if (found->type == call_type::bidi_stream)
    return found->name.ends_with("/Watch") ? watch(call) : keep_alive(call);
  call->read([self = *this, call, found](const std::optional<std::string>& message) {
    if (!message)
      finish_with_error(call, malformed_request);
    else if (message->size() > self.settings().request_bytes_max)
      finish_with_error(call, too_large);
    else
      (self.*found->handler)(call, *message);
  });
}

} // namespace kv
