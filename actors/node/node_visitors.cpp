// Another part of node_runtime: who comes to the node's port without being a member.

#include "actors/clients/client_connection.hpp"
#include "actors/cluster/service.hpp"
#include "actors/gateway/gateway.hpp"
#include "actors/node/access/access_gate.hpp"
#include "actors/node/change_body.hpp"
#include "actors/node/node_runtime.hpp"
#include "actors/node/startup/waiting_node.hpp"

namespace caucus {

transport::visitors node_runtime::visitors() {
  transport::visitors whom;
  whom.on_http = access_->guard([this](const http::exchange_ptr& x) { pages_.serve(x); });
  // The transport calls none of them once it has stopped, which this waits for.
  const auto find = [this](const std::string& name) -> result<caf::strong_actor_ptr> {
    const auto self = "node " + std::to_string(context_->options.id.value());
    if (auto front = cluster_ ? cluster_->proxy_for_visitor(name) : nullptr)
      return front;
    const std::lock_guard guard{mutex_};
    if (is_stopped_)
      return error{errc::no_such_group, self + " is stopping"};
    if (const auto found = typed_.find(name);
        found != typed_.end() && !is_managed(groups_.at(name).generation))
      return found->second.handle;
    if (const auto found = not_opened_.find(name); found != not_opened_.end())
      return error{errc::stopping, found->second.what};
    return error{errc::no_such_group, self + " has no replicated actor '" + name + "'"};
  };
  const client_connection::setup how{
    .system = &system_,
    .find = find,
    .frame_bytes_max = context_->options.frame_bytes_max,
    .self = context_->options.id,
    .pages = [this](const http::exchange_ptr& x) { pages_.serve_own(x); },
    .founding = [this] { return context_->peers->founding().id.value(); }};
  whom.on_client = [how](transport::client_link_ptr link) {
    return std::make_shared<client_connection>(how, std::move(link));
  };
  return whom;
}

result<void> node_runtime::open_admin_port() {
  auto where = context_->options.admin;
  if (!where || admin_port_)
    return {};
  if (where->host.empty())
    where->host = context_->links->local_endpoint().host;
  const auto serve = [this](const http::exchange_ptr& x) {
    if (has_started_)
      return pages_.serve(x);
    std::unique_lock guard{mutex_};
    const auto waiting = waiting_node_;
    guard.unlock();
    if (waiting)
      return waiting->serve(x);
    if (gateway::refuse_while_starting(x, "the node is starting"))
      return;
    x->answer({.status = 503,
               .type = "text/plain; charset=utf-8",
               .body = "the node is starting\n",
               .headers = {{"Cache-Control", "no-store"}}});
  };
  auto opened = http::lone_port::open(*where, access_->guard(serve));
  if (!opened)
    return error{opened.reason().code, "--admin: " + opened.reason().what};
  admin_port_ = *std::move(opened);
  context_->log().info("event=admin_port address=" + to_string(admin_port_->address()));
  return {};
}

void node_runtime::serve_control_api() {
  const auto made = std::make_shared<const control_api>(control_api::setup{
    .find_group = [this](const std::string& name) { return find_group(name); },
    .read_change = read_change_body,
    .read_level = read_level_body,
    .node = context_,
    .actor = control_,
    .cluster = cluster_service(),
    .read_begin = read_begin_body,
    .is_replicated_actor =
      [this](const std::string& name) {
        const std::lock_guard guard{mutex_};
        return lines_.contains(name); // Made before the group, unlike its handle.
      },
    .read_configure = read_configure_body,
    .reserve_stop = [this](const http::exchange_ptr& x) { pages_.reserve_stop(x); }});
  pages_.set_cluster(cluster_.get());
  actor_finder_ = make_actor_finder();
  pages_.set_control_handler([this, made](const http::exchange_ptr& x) {
    return gateway::serve(x, *actor_finder_, *context_) || made->serve(x);
  });
}

} // namespace caucus
