#include "actors/clients/lone_command.hpp"
#include "actors/cluster/calls.hpp"
#include "actors/node/node_runtime.hpp"
#include "persistence/log/segment_catalog.hpp"
#include "transport/own_address.hpp"

namespace caucus {

// Another part of node_runtime: a start with --join-at.

namespace {

result<shared_bytes> ask_member(const node_context& node, const endpoint& where,
                                const shared_bytes& request) {
  constexpr std::chrono::milliseconds patience{950};
  const auto& options = node.options;
  if (node.environment->ask_to_join)
    return node.environment->ask_to_join(where, request);
  const auto own = options.tls_cert.empty()
                     ? result{tls::credentials_ptr{}}
                     : tls::credentials::open({options.tls_cert, options.tls_key, options.tls_ca},
                                              options.tls_optional, [](const auto&) {});
  if (!own)
    return own.reason();
  return send_lone_command({where, patience, *own, {}, options.peer_transport},
                           cluster::join_desk_name, request);
}

/// `invalid_change`: the cluster says no.
result<cluster::join_answer> ask_to_join(const node_context& node,
                                         const cluster::join_request& request) {
  error all;
  for (const auto& where : node.options.join_at) {
    const auto told = ask_member(node, where, shared_bytes::copy_of(to_bytes(request)));
    if (told)
      return cluster::read_join_answer(told->view());
    auto [code, why] = told.reason();
    if (code == errc::no_such_group || code == errc::version_mismatch)
      why = "that node keeps no directory of its cluster: upgrade all nodes first, or use --join";
    const auto place = to_string(where) + ": ";
    all.code = code;
    all.what.append(all.what.empty() ? "can't join at " : "; nor at ")
      .append(why.starts_with(place) ? "" : place)
      .append(why);
    if (code == errc::invalid_change)
      break;
  }
  return all;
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
  const auto told =
    ask_to_join(*context_, {.cluster = options.cluster, .address = to_string(address)});
  if (!told)
    return told.reason();
  // Alone in its list for now: nobody can know an earlier directory of a new id.
  options.id = node_id{told->node};
  options.members = {{options.id, address}};
  backups none;
  const auto opened = open_storage(none);
  return opened ? take_answer(*told) : opened;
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
  const auto told = ask_to_join(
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
