#include "actors/node/node_ports.hpp"

#include "actors/admin/control/control_api.hpp"
#include "actors/clients/client_connection.hpp"
#include "actors/cluster/service.hpp"
#include "actors/gateway/gateway.hpp"
#include "actors/gateway/paths.hpp"
#include "actors/node/access/access_gate.hpp"
#include "actors/node/access/token_report.hpp"
#include "actors/node/change_body.hpp"
#include "actors/node/startup/waiting_node.hpp"
#include "actors/node/thread_counts.hpp"
#include "actors/shards/import_limits.hpp"

namespace caucus {

namespace {

void answer_while_starting(const http::exchange_ptr& x) {
  if (gateway::refuse_while_starting(x, "the node is starting"))
    return;
  x->answer({.status = 503,
             .type = "text/plain; charset=utf-8",
             .body = "the node is starting\n",
             .headers = {{"Cache-Control", "no-store"}}});
}

} // namespace

result<cluster::service*> require_cluster(cluster::service* cluster) {
  if (cluster == nullptr)
    return error{errc::invalid_option, "this node runs without its cluster layer"};
  return cluster;
}

node_ports::node_ports(caf::actor_system& system, const node_parts& parts, local_groups& groups,
                       std::function<node_health()> health)
  : system_{system},
    parts_{parts},
    groups_{groups},
    pages_{view_, std::move(health),
           [&groups](const std::string& name) { return groups.find_group(name); }} {}

result<void> node_ports::open_access() {
  if (auto opened = credentials_.open([this] { actor_finder_->streams()->end_expired(); }); !opened)
    return opened;
  access_ = std::make_shared<access_gate>(
    parts_.node->options, credentials_.tokens(),
    visitor_check{parts_.node, credentials_.authenticator(), credentials_.key_fetcher(),
                  std::bind_front(&mounted_pages::access_to, &pages_.mounted()),
                  credentials_.issuer()});
  return {};
}

result<void> node_ports::bind() {
  auto links = parts_.node->environment->make_transport(parts_.node->options);
  if (!links)
    return links.reason();
  parts_.peers->links = *std::move(links);
  const auto opened = open_admin_port();
  return opened ? open_user_port() : opened;
}

result<void> node_ports::open_user_port() {
  auto where = parts_.node->options.user_listen;
  if (!where || user_port_)
    return {};
  const auto serve = [this](const http::exchange_ptr& x) {
    has_started_ ? pages_.serve(x) : answer_while_starting(x);
  };
  auto opened = http::lone_port::open(
    *where, access_->guard(serve, access_gate::port::users), access_->refusal_formatter(),
    {count_threads(parts_.node->options, false).http, std::string{gateway::actors_root}});
  if (!opened)
    return error{opened.reason().code, "--user-listen: " + opened.reason().what};
  user_port_ = *std::move(opened);
  parts_.node->log().info("event=user_port address=" + to_string(user_port_->address()));
  return {};
}

result<void> node_ports::open_admin_port() {
  auto where = parts_.node->options.admin;
  if (!where || admin_port_)
    return {};
  if (where->host.empty())
    where->host = parts_.peers->links->local_endpoint().host;
  const auto serve = [this](const http::exchange_ptr& x) {
    if (has_started_)
      return pages_.serve(x);
    std::unique_lock guard{mutex_};
    const auto waiting = waiting_node_;
    guard.unlock();
    if (waiting)
      return waiting->serve(x);
    answer_while_starting(x);
  };
  auto opened = http::lone_port::open(*where, access_->guard(serve, access_gate::port::admin),
                                      access_->refusal_formatter());
  if (!opened)
    return error{opened.reason().code, "--admin: " + opened.reason().what};
  admin_port_ = *std::move(opened);
  parts_.node->log().info("event=admin_port address=" + to_string(admin_port_->address()));
  return {};
}

result<cluster::entry_answer> node_ports::wait_for_id(const std::string& objection) {
  const auto waiting = std::make_shared<waiting_node>(system_, *parts_.peers, *access_, objection);
  const auto show_on_admin_port = [this](std::shared_ptr<waiting_node> x) {
    const std::lock_guard guard{mutex_};
    waiting_node_ = std::move(x);
  };
  show_on_admin_port(waiting);
  auto answer = waiting->wait();
  show_on_admin_port(nullptr);
  if (answer && answer->plan.ids.contains(waiting->process()))
    answer->admission.node = answer->plan.ids.at(waiting->process());
  if (parts_.node->environment->is_cooperative)
    return answer;
  parts_.node->options.listen.port = parts_.peers->links->local_endpoint().port;
  parts_.peers->links.reset(); // A transport starts only once.
  if (const auto bound = answer ? bind() : result<void>{}; !bound)
    return bound.reason();
  return answer;
}

transport::visitors node_ports::serve(std::shared_ptr<cluster::service> cluster,
                                      control_handle control, uint64_t http_threads) {
  cluster_ = std::move(cluster);
  if (cluster_) {
    view_.catalog = &cluster_->copy();
    view_.health = &cluster_->verdicts();
    if (credentials_.issuer())
      credentials_.issuer()->follow(*cluster_);
  }
  serve_control_api(std::move(control));
  // The transport calls none of these once it has stopped.
  const client_connection::setup how{
    .system = &system_,
    .find = [this](const std::string& name) { return find_for_client(name); },
    .frame_bytes_max = parts_.node->options.frame_bytes_max,
    .self = parts_.node->options.id,
    .pages = [this](const http::exchange_ptr& x) { pages_.serve_own(x); },
    .founding = [this] { return parts_.peers->registry->founding().id.value(); }};
  return {.on_client =
            [how](transport::client_link_ptr link) {
              return std::make_shared<client_connection>(how, std::move(link));
            },
          .on_http = access_->guard([this](const http::exchange_ptr& x) { pages_.serve(x); }),
          .format_http_refusal = access_->refusal_formatter(),
          .http_threads = {http_threads, std::string{gateway::actors_root}},
          .http_limits = {.upload_suffix = "/import", .upload_bytes_max = import_body_bytes_max}};
}

result<caf::strong_actor_ptr> node_ports::find_for_client(const std::string& name) const {
  if (auto front = cluster_ ? cluster_->proxy_for_visitor(name) : nullptr)
    return front;
  const auto found = groups_.find_own_actor(name);
  if (found)
    return found->handle;
  const auto code = found.reason().code;
  if (code == errc::stopping)
    return found.reason();
  return error{
    errc::no_such_group,
    "node " + std::to_string(parts_.node->options.id.value())
      + (code == errc::node_stopped ? " is stopping" : " has no replicated actor '" + name + "'")};
}

void node_ports::serve_control_api(control_handle control) {
  const auto made = std::make_shared<const control_api>(control_api::setup{
    .find_group = [this](const std::string& name) { return groups_.find_group(name); },
    .read_change = read_change_body,
    .read_level = read_level_body,
    .node = view_,
    .actor = std::move(control),
    .cluster = require_cluster(cluster_.get()),
    .read_begin = read_begin_body,
    .is_replicated_actor =
      [this](const std::string& name) { return groups_.is_replicated_actor(name); },
    .read_configure = read_configure_body,
    .reserve_stop = [this](const http::exchange_ptr& x) { pages_.reserve_stop(x); },
    .explain_token =
      [this](const http::exchange_ptr& x, const std::string& token) {
        report_on_token({parts_.node,
                         credentials_.authenticator(),
                         credentials_.key_fetcher(),
                         {},
                         credentials_.issuer()},
                        x, token);
      }});
  pages_.set_cluster(cluster_.get());
  gateway::own_actors own;
  own.find = [this](const std::string& name) -> result<gateway::own_actor> {
    auto found = groups_.find_own_actor(name);
    if (!found && found.reason().code == errc::node_stopped)
      return error{errc::stopping, "the node is stopping; ask another one"};
    return found;
  };
  own.list = std::bind_front(&local_groups::list_own_actors, &groups_);
  const auto& options = parts_.node->options;
  const bool is_alone = options.members.size() <= 1 && options.join_at.empty() && !options.join;
  actor_finder_ = std::make_shared<gateway::actor_finder>(cluster_, std::move(own), is_alone);
  pages_.set_control_handler([this, made](const http::exchange_ptr& x) {
    return gateway::serve(x, *actor_finder_, *parts_.peers) || made->serve(x);
  });
}

void node_ports::end_streams() {
  if (actor_finder_)
    actor_finder_->streams()->end_all();
}

void node_ports::await_streams(std::chrono::milliseconds limit) {
  if (actor_finder_ && !actor_finder_->streams()->have_ended())
    parts_.node->environment->wait_until([this] { return actor_finder_->streams()->have_ended(); },
                                         limit);
}

void node_ports::close_http_ports() {
  credentials_.stop();
  if (admin_port_)
    admin_port_->close();
  if (user_port_)
    user_port_->close();
}

void node_ports::close_gateway() {
  if (actor_finder_)
    actor_finder_->close();
}

void node_ports::release() {
  user_port_.reset();
  admin_port_.reset();
  pages_.set_control_handler(nullptr);
}

bool node_ports::is_answering() const {
  return (parts_.peers->links && parts_.peers->links->has_busy_visitors())
         || (admin_port_ && !admin_port_->has_ended()) || (user_port_ && !user_port_->has_ended());
}

} // namespace caucus
