#include "actors/node/cluster_joiner.hpp"

#include "actors/node/startup/join_requests.hpp"
#include "actors/node/startup/required_state.hpp"
#include "persistence/log/segment_catalog.hpp"
#include "transport/own_address.hpp"

namespace caucus {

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

/// 0 if the node has to ask for one.
result<node_id> read_own_id(const node_context& node) {
  const auto directory = node.environment->open_directory(node.options);
  const auto checked = directory ? check_log_is_there(**directory) : directory.reason();
  return checked ? result{persistence::identity_of(**directory).node} : checked.reason();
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

result<void> cluster_joiner::join() {
  auto& options = node_.options;
  options.join = true; // It founds nothing.
  const auto self = read_own_id(node_);
  if (!self)
    return self.reason();
  if (*self != node_id{})
    return join_again(*self);
  if (auto bound = listen_as_joined({}); !bound)
    return bound;
  const auto address = peers_.own_address();
  const auto answer = ports_.wait_for_id();
  if (!answer)
    return answer.reason();
  const bool is_founder = answer->plan.seed != 0;
  const auto& known = is_founder ? answer->plan.nodes : answer->admission.nodes;
  stored_.plan = answer->plan;
  options.id = node_id{answer->admission.node};
  options.members = {{options.id, address}};
  // A new node stays alone in its list for now: nobody can know an earlier directory of its id.
  if (is_founder || answer->is_replacement)
    for (const auto& [id, text] : known)
      if (const auto where = parse_endpoint(text))
        options.members.emplace(node_id{id}, *where);
  options.restore_file = stored_.plan.restore;
  auto from = open_backups(options);
  if (!from)
    return from.reason();
  from->seed = stored_.plan.seed;
  const auto opened = stored_.open(*from);
  return opened && !is_founder ? take_answer(answer->admission) : opened;
}

result<void> cluster_joiner::join_again(node_id self) {
  node_.options.id = self;
  backups none;
  if (auto opened = stored_.open(none); !opened)
    return opened;
  endpoint before;
  for (const auto& x : stored_.managed)
    if (is_catalog(x.descriptor.generation) && x.latest_members().addresses.contains(self))
      before = x.latest_members().addresses.at(self);
  const auto told = ask_any_member(
    node_, {node_.options.cluster, self.value(), stored_.recovery.founding.id.value()});
  // The member that was named may be gone by now: the log knows the others.
  if (!told && (told.reason().code == errc::invalid_change || stored_.managed.empty()))
    return told.reason();
  const auto bound = listen_as_joined(before);
  return bound && told ? take_answer(*told) : bound;
}

result<void> cluster_joiner::listen_as_joined(const endpoint& before) {
  auto& options = node_.options;
  auto& own = options.members[options.id];
  if (options.advertise) {
    own = *options.advertise;
    return ports_.bind();
  }
  const auto host = choose_own_host(options, before);
  if (!host)
    return host.reason();
  own = {*host, 0};
  // Nodes that all restart at once find each other only at the ports that they had.
  const bool is_free_to_choose = options.listen.port == 0 && before.port != 0;
  if (is_free_to_choose)
    options.listen.port = before.port;
  auto bound = ports_.bind();
  if (!peers_.links && is_free_to_choose) {
    options.listen.port = 0;
    bound = ports_.bind();
  }
  if (bound)
    own = peers_.own_address();
  return bound;
}

result<void> cluster_joiner::take_answer(const cluster::join_answer& told) {
  for (const auto& [id, address] : told.nodes)
    if (const auto where = parse_endpoint(address))
      node_.options.members.emplace(node_id{id}, *where);
  if (stored_.recovery.founding.id)
    return {};
  stored_.recovery.founding = {founding_id{told.founding},
                               told.founders.substr(0, membership::founding_text_bytes_max)};
  stored_.log->add(stored_.recovery.founding);
  return stored_.log->commit(true);
}

} // namespace caucus
