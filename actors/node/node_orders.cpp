#include "actors/cluster/service.hpp"
#include "actors/named/kind_client.hpp"
#include "actors/node/node_runtime.hpp"
#include "caucus/node.hpp"

#include <future>

namespace caucus {

// What a program wants of the cluster, through its node.

namespace {

template <class... Order>
result<uint64_t> await_order(node_runtime& node, Order... what) {
  const auto service = node.cluster_service();
  if (!service)
    return service.reason();
  const auto promised = std::make_shared<std::promise<result<uint64_t>>>();
  auto answer = promised->get_future();
  (*service)->submit(std::move(what)...,
                     [promised](const result<uint64_t>& told) { promised->set_value(told); });
  const auto& environment = *node.parts().node->environment;
  const auto is_there = [&] {
    return answer.wait_for(std::chrono::seconds{0}) == std::future_status::ready;
  };
  // In virtual time no other thread can bring an answer that is overdue.
  const auto minutes_max = 2 + node.parts().node->options.proposal_timeout_ms / 60'000;
  for (uint64_t minutes = 0; environment.is_cooperative && !is_there(); ++minutes) {
    if (minutes == minutes_max)
      return error{errc::timeout, "the node hasn't answered within " + std::to_string(minutes)
                                    + " minutes of virtual time"};
    environment.wait_until(is_there, std::chrono::minutes{1});
  }
  return answer.get();
}

result<void> without_value(const result<uint64_t>& x) { return x ? result<void>{} : x.reason(); }

} // namespace

result<void> node::offer_kind(const std::string& kind, const handler_table& table) {
  const auto service = runtime_->cluster_service();
  return service ? (*service)->offer(kind, table) : service.reason();
}

caf::actor_system& node::system() const { return runtime_->system(); }

result<void> node::offer_named(const std::string& kind, handler_table table,
                               const kind_options& how) {
  const auto service = runtime_->cluster_service();
  return service ? (*service)->offer_actors(kind, std::move(table), how) : service.reason();
}

std::shared_ptr<kind_client> node::reach_kind(const std::string& kind,
                                              std::span<const handler_row> messages) {
  const auto service = runtime_->cluster_service();
  return service ? (*service)->reach_kind(kind, messages)
                 : kind_client::refusing(runtime_->system(), messages, service.reason());
}

result<caf::strong_actor_ptr> node::reach(const std::string& name, const group_options* how,
                                          std::span<const handler_row> messages) {
  if (name.empty())
    return error{errc::invalid_argument, "a group's name has 1 to 255 bytes"};
  std::variant<cluster::lookup, cluster::node_command, cluster::group_command> wish{
    cluster::lookup{name}};
  if (how != nullptr) {
    cluster::group_command begin{
      .name = name, .replicas = how->replicas, .settings = how->settings};
    for (const auto id : how->nodes)
      begin.nodes.insert(id.value());
    wish = std::move(begin);
  }
  const auto generation = await_order(*runtime_, std::move(wish));
  if (!generation)
    return generation.reason();
  return (*runtime_->cluster_service())->make_handle(name, *generation, messages);
}

result<void> node::close_group(const std::string& name) {
  return without_value(
    await_order(*runtime_, cluster::group_command{cluster::group_verb::close, name}));
}

result<void> node::delete_group(const std::string& name) {
  const auto service = runtime_->cluster_service();
  if (const auto known = service ? (*service)->copy().find(name) : nullptr;
      known && !is_placed(known->generation))
    return error{errc::invalid_change,
                 "the nodes' programs open the group '" + name + "' themselves"};
  return without_value(
    await_order(*runtime_, cluster::group_command{cluster::group_verb::erase, name}));
}

result<void> node::configure(const std::string& group_or_kind, const group_changes& changes) {
  cluster::group_command command{.verb = cluster::group_verb::configure,
                                 .name = group_or_kind,
                                 .replicas = changes.replicas,
                                 .settings = changes.settings,
                                 .unset = changes.unset,
                                 .replaces_nodes = changes.nodes.has_value()};
  for (const auto id : changes.nodes.value_or(std::set<node_id>{}))
    command.nodes.insert(id.value());
  return without_value(await_order(*runtime_, std::move(command)));
}

uint32_t node::version(const std::string& name) const {
  const auto service = runtime_->cluster_service();
  const auto found =
    service ? (*service)->programs().find((*service)->version_key(name)) : std::nullopt;
  return found && found->agreed->record.serial != 0 ? found->agreed->record.program.version : 0;
}

result<void> node::finish_upgrade(const std::string& name) {
  return without_value(await_order(*runtime_, cluster::upgrade_request{name}));
}

result<void> node::drain(node_id which) {
  return without_value(await_order(*runtime_, cluster::node_request::drain, which.value()));
}

result<void> node::leave(node_id which) {
  return without_value(await_order(*runtime_, cluster::node_request::leave, which.value()));
}

result<void> node::remove(node_id which) {
  return without_value(await_order(*runtime_, cluster::node_request::remove, which.value()));
}

result<void> node::keep(node_id which) {
  return without_value(await_order(*runtime_, cluster::node_request::keep, which.value()));
}

} // namespace caucus
