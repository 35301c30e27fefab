#include "actors/cluster/catalog_actors/catalog_discovery.hpp"

#include "actors/cluster/rules/catalog_founding.hpp"

namespace caucus::cluster {

catalog_discovery::behavior_type catalog_discovery::make_behavior() {
  return {[this](const discovery_call& x) -> replies<call_answer> {
            responder<call_answer>()(call_answer{answer(x)});
            return later<call_answer>();
          },
          [this](cluster_tick) { begin_round(); },
          [this](catalog_wanted) {
            is_wanted_ = true;
            begin_round();
          }};
}

discovery_answer catalog_discovery::answer(const discovery_call& x) {
  const auto status = context_.copy->status();
  if (status->mark != 0)
    return {status->mark, status->first_nodes, status->first_voters};
  // Before it is loaded, the log may have a catalog. While the node listens, a former peer may.
  if (!status->is_loaded || is_found_ || context_.peers.past->is_listening()
      || !context_.node.options.join_at.empty())
    return {};
  return {.nodes = nodes_for_answer(), .grants = x.what.claims && promise(x.from)};
}

address_book catalog_discovery::known_nodes() const {
  address_book nodes{{context_.self(), to_string(context_.peers.own_address())}};
  for (const auto& [id, peer] : context_.peers.known.all())
    if (!peer.places.empty())
      nodes.emplace(id.value(), to_string(peer.places.front()));
  return nodes;
}

address_book catalog_discovery::nodes_for_answer() {
  constexpr int64_t waiting_timeouts = 3; // As long as the founders of any other group wait.
  auto nodes = known_nodes();
  if (now_ns() < listened_until_ns_ + context_.timeouts_ns(waiting_timeouts))
    return nodes;
  for (auto& [id, address] : nodes)
    if (context_.peers.is_unmet(node_id{id}))
      address.clear();
  return nodes;
}

bool catalog_discovery::promise(uint64_t to) {
  if (promised_to_ != to && now_ns() < promised_until_ns_)
    return false;
  promised_to_ = to;
  promised_until_ns_ = now_ns() + context_.timeouts_ns(10); // Longer than a round.
  return true;
}

void catalog_discovery::begin_round() {
  if (listened_until_ns_ == 0 || context_.peers.past->is_listening())
    listened_until_ns_ = now_ns();
  const auto status = context_.copy->status();
  if (missing_ != 0 || is_found_ || status->mark != 0 || !status->is_loaded)
    return;
  nodes_ = known_nodes();
  for (const auto id :
       context_.peers.registry->connected()) // A wiped node doesn't know all its peers.
    nodes_.try_emplace(id.value());
  if (nodes_.size() > 1 || is_wanted_)
    ask_all({});
}

void catalog_discovery::ask_all(discovery_request what) {
  answers_.clear();
  for (const auto& node : nodes_) {
    const auto id = node.first;
    if (!is_alive(context_.peers, id))
      continue;
    ++missing_;
    ask<call_answer>(context_.rpc, rpc_request{id, {.what = what}, context_.timeouts_ns(3)},
                     expecting<discovery_answer>([this, id, what](result<discovery_answer> x) {
                       if (x)
                         on_answer(id, *std::move(x));
                       if (--missing_ == 0)
                         decide(what);
                     }));
  }
}

void catalog_discovery::on_answer(uint64_t from, discovery_answer x) {
  if (x.mark == 0) {
    answers_.emplace(from, std::move(x));
    return;
  }
  // Only a founder whose data directory is its first may begin with the first members and vote.
  const auto& past = *context_.peers.past;
  const bool is_listed = x.voters.contains(context_.self());
  if (is_listed && !past.is_first() && promised_to_ == 0 && past.is_listening())
    return; // It will know in a moment.
  if (is_listed && ((!past.is_first() && promised_to_ == 0) || x.voters.size() == 1))
    x = {.mark = x.mark};
  if (is_catalog(x.mark) && !is_found_)
    adopt(std::move(x));
}

void catalog_discovery::adopt(discovery_answer first) {
  is_found_ = true;
  if (promised_to_ != 0 && first.voters.contains(context_.self()))
    context_.peers.past->note_founding(); // So it stops if a missing founder has an older cluster.
  send(context_.catalog, catalog_found{std::move(first)});
}

void catalog_discovery::decide(discovery_request asked) {
  const auto& node = context_.node;
  const auto self = context_.self();
  if (is_found_ || !context_.peers.registry->founding().id || context_.peers.past->is_blank())
    return;
  founding_round round{.self = self, .known = nodes_};
  for (const auto& [id, x] : answers_) {
    if (x.grants != asked.claims)
      return;
    round.answers.emplace(id, x.nodes);
    if (context_.peers.registry->is_blank(node_id{id}))
      round.blank.insert(id);
  }
  const auto plan = plan_catalog(round);
  if (!plan)
    return;
  if (!asked.claims)
    return ask_all({.claims = true});
  discovery_answer founded{.nodes = *plan, .voters = first_catalog_voters(*plan)};
  founded.mark = make_directory_mark(
    rng::mix(node.environment->seed ^ rng::mix(self ^ context_.peers.past->own().value())
             ^ static_cast<uint64_t>(node.environment->wall_clock_ns())));
  adopt(std::move(founded));
}

} // namespace caucus::cluster
