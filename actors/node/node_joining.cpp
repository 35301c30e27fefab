#include "actors/node/node_runtime.hpp"
#include "actors/node/startup/join_requests.hpp"
#include "actors/node/startup/waiting_node.hpp"
#include "persistence/log/segment_catalog.hpp"
#include "transport/own_address.hpp"

namespace caucus {

// Another part of node_runtime: a start with --join-at.

namespace {

/// `invalid_change`: the cluster says no.
result<cluster::join_answer> ask_any_member(const node_context& node,
                                            const cluster::join_request& request) {
  error failures;
  for (const auto& where : node.options.join_at) {
    auto answer = ask_to_join(node, where, request);
    if (answer)
      return answer;
    add_join_failure(failures, where, answer.reason());
    if (failures.code == errc::invalid_change)
      break;
  }
  return failures;
}

result<std::string> choose_own_host(const node_options& options, const endpoint& before) {
  if (!is_unspecified(options.listen))
    return options.listen.host;
  error why;
  for (const auto& member : options.join_at) {
    auto host = transport::own_host_towards(member);
    if (host)
      return host;
    why = {host.reason().code, "can't join at " + host.reason().what};
  }
  return before.host.empty() ? result<std::string>{why} : before.host;
}

} // namespace

result<void> node_runtime::join() {
  auto& options = context_->options;
  options.join = true; // It founds nothing.
  node_id self;
  if (const auto directory = context_->environment->open_directory(options))
    self = persistence::identity_of(**directory).node;
  else
    return directory.reason();
  if (self != node_id{})
    return join_again(self);
  if (auto bound = listen_as_joined({}); !bound)
    return bound;
  const auto address = context_->own_address();
  const auto answer = ask_for_id();
  if (!answer)
    return answer.reason();
  const bool is_founder = answer->plan.seed != 0;
  const auto& known = is_founder ? answer->plan.nodes : answer->admission.nodes;
  plan_ = answer->plan;
  options.id = node_id{answer->admission.node};
  options.members = {{options.id, address}};
  // A new node stays alone in its list for now: nobody can know an earlier directory of its id.
  if (is_founder || answer->is_replacement)
    for (const auto& [id, text] : known)
      if (const auto where = parse_endpoint(text))
        options.members.emplace(node_id{id}, *where);
  options.restore_file = plan_.restore;
  auto from = open_backups(options);
  if (!from)
    return from.reason();
  from->seed = plan_.seed;
  const auto opened = open_storage(*from);
  return opened && !is_founder ? take_answer(answer->admission) : opened;
}

result<cluster::entry_answer> node_runtime::ask_for_id() {
  const auto waiting = std::make_shared<waiting_node>(system_, *context_, *access_);
  const auto show_on_admin_port = [this](std::shared_ptr<waiting_node> x) {
    const std::lock_guard guard{mutex_};
    waiting_node_ = std::move(x);
  };
  show_on_admin_port(waiting);
  auto answer = waiting->wait();
  show_on_admin_port(nullptr);
  if (answer && answer->plan.ids.contains(waiting->process()))
    answer->admission.node = answer->plan.ids.at(waiting->process());
  if (context_->environment->is_cooperative)
    return answer;
  context_->options.listen.port = context_->links->local_endpoint().port;
  context_->links.reset(); // A transport starts only once.
  if (const auto bound = answer ? open_peer_port() : result<void>{}; !bound)
    return bound.reason();
  return answer;
}

result<void> node_runtime::join_again(node_id self) {
  context_->options.id = self;
  backups none;
  if (auto opened = open_storage(none); !opened)
    return opened;
  endpoint before;
  for (const auto& x : managed_)
    if (is_directory(x.descriptor.generation) && x.latest_members().addresses.contains(self))
      before = x.latest_members().addresses.at(self);
  const auto told = ask_any_member(
    *context_, {context_->options.cluster, self.value(), recovery_.founding.id.value()});
  // The member that was named may be gone by now: the log knows the others.
  if (!told && (told.reason().code == errc::invalid_change || managed_.empty()))
    return told.reason();
  const auto bound = listen_as_joined(before);
  return bound && told ? take_answer(*told) : bound;
}

result<void> node_runtime::listen_as_joined(const endpoint& before) {
  auto& options = context_->options;
  auto& own = options.members[options.id];
  if (options.advertise) {
    own = *options.advertise;
    return open_peer_port();
  }
  const auto host = choose_own_host(options, before);
  if (!host)
    return host.reason();
  own = {*host, 0};
  // Nodes that all restart at once find each other only at the ports that they had.
  const bool is_free_to_choose = options.listen.port == 0 && before.port != 0;
  if (is_free_to_choose)
    options.listen.port = before.port;
  auto bound = open_peer_port();
  if (!context_->links && is_free_to_choose) {
    options.listen.port = 0;
    bound = open_peer_port();
  }
  if (bound)
    own = context_->own_address();
  return bound;
}

result<void> node_runtime::take_answer(const cluster::join_answer& told) {
  for (const auto& [id, address] : told.nodes)
    if (const auto where = parse_endpoint(address))
      context_->options.members.emplace(node_id{id}, *where);
  if (recovery_.founding.id)
    return {};
  recovery_.founding = {founding_id{told.founding},
                        told.founders.substr(0, membership::founding_text_bytes_max)};
  log_->add(recovery_.founding);
  return log_->commit(true);
}

} // namespace caucus
