// The other half of service: what it answers to processes that want to become nodes.

#include "actors/cluster/service.hpp"
#include "base/one_line.hpp"

namespace caucus::cluster {

namespace {

/// The process that asks has its answer within a second.
constexpr int64_t join_timeout_ns = 700'000'000;

error refusal_to_join(std::string why) { return {errc::invalid_change, std::move(why)}; }

template <class Answer>
shared_bytes encoded(const Answer& x) {
  return shared_bytes::copy_of(to_bytes(x));
}

} // namespace

void service::admit(std::string_view service_name, std::string_view request,
                    const callback<shared_bytes>& done) {
  const auto answer = [&](const auto& asked, auto with) {
    if (!asked)
      return done(error{errc::invalid_proposal, asked.reason().what});
    if (const auto same = check_cluster_name(asked->cluster); !same)
      return done(same.reason());
    (this->*with)(*asked, done);
  };
  if (service_name == join_service_name)
    answer(read_join_request(request), &service::answer_join);
  else
    answer(read_entry_request(request), &service::answer_entry);
}

result<void> service::check_cluster_name(const std::string& name) const {
  const auto& own = context_.node.options.cluster;
  if (name == own)
    return {};
  return refusal_to_join(
    on_one_line("the cluster there is called '" + own + "', not '" + name.substr(0, 64) + "'"));
}

void service::answer_join(const join_request& x, const callback<shared_bytes>& done) {
  if (x.founding != 0 && x.founding != context_.peers.registry->founding().id.value())
    return done(
      error{errc::not_member,
            "the node there isn't of the cluster that this node's data directory belongs to"});
  if (copy().all()->removed.contains(x.node))
    return done(refusal_to_join(
      node_name(x.node)
      + " was removed from the cluster for good: wipe its data directory to join as a new node"));
  if (x.node == 0)
    return done(refusal_to_join("the new node needs release 0.3.0 or later"));
  done(encoded(admission_of(x.node)));
}

void service::answer_entry(const entry_request& x, const callback<shared_bytes>& done) {
  if (!x.wants_id)
    return done(encoded(entry_answer{}));
  if (plan_.ids.contains(x.process))
    return done(encoded(entry_answer{.plan = plan_}));
  const auto all = copy().all();
  const auto addresses = known_addresses();
  if (addresses.size() < 2 && context_.peers.past->replaces())
    return done(error{errc::no_leader, "that node hasn't read the cluster's catalog yet"});
  for (const auto& [id, address] : addresses) {
    const auto* known = all->find(id);
    if (address != x.address
        || (known != nullptr && (known->state == node_state::leaving || known->is_expected())))
      continue;
    if (is_alive(context_.peers, id))
      return done(error{errc::change_too_early,
                        node_name(id) + " has the address " + address + ", and is connected"});
    return done(encoded(entry_answer{.admission = admission_of(id), .is_replacement = true}));
  }
  const auto where = parse_endpoint(x.address);
  if (!where || is_unspecified(*where) || where->port == 0
      || where->host.size() > membership::host_bytes_max)
    return done(refusal_to_join("the others couldn't reach the new node at its address"));
  post({node_command{node_verb::join, context_.peers.registry->highest_id().value(),
                     to_string(*where)},
        join_timeout_ns},
       [this, done](const result<uint64_t>& id) {
         done(id ? result{encoded(entry_answer{.admission = admission_of(*id)})} : id.reason());
       });
}

address_book service::known_addresses() const {
  const auto all = copy().all();
  auto found = all->nodes.empty() ? copy().status()->first_nodes : address_book{};
  for (const auto& [id, node] : all->nodes)
    found.emplace(id, node.address);
  if (found.empty()) // This node has lost its own disk, and knows what it was told when it joined.
    for (const auto& [id, address] : context_.node.options.members)
      found.emplace(id.value(), to_string(address));
  found[context_.self()] = to_string(context_.peers.own_address());
  return found;
}

join_answer service::admission_of(uint64_t id) const {
  const auto founding = context_.peers.registry->founding();
  return {id, founding.id.value(), founding.members, known_addresses()};
}

} // namespace caucus::cluster
