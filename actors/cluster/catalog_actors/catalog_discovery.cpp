#include "actors/cluster/catalog_actors/catalog_discovery.hpp"

#include "actors/cluster/rules/placement.hpp"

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
  return {.nodes = known_nodes(), .grants = x.what.claims && promise(x.from)};
}

address_book catalog_discovery::known_nodes() const {
  address_book nodes{{context_.self(), to_string(context_.peers.own_address())}};
  for (const auto& [id, peer] : context_.peers.known.all())
    if (!peer.places.empty())
      nodes.emplace(id.value(), to_string(peer.places.front()));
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
    if (id != context_.self()
        && context_.peers.gate->spoken_by(node_id{id}) < feature_level::directory)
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
  if (is_catalog(x.mark) && !std::exchange(is_found_, true))
    send(context_.catalog, catalog_found{std::move(x)});
}

void catalog_discovery::decide(discovery_request asked) {
  const auto& node = context_.node;
  const auto self = context_.self();
  if (is_found_ || answers_.size() != nodes_.size() || nodes_.size() > membership::members_max
      || !context_.peers.registry->founding().id || context_.peers.past->is_blank()
      || (nodes_.size() > 1 && context_.peers.gate->level() < feature_level::directory))
    return;
  discovery_answer founded;
  for (const auto& [id, x] : answers_) {
    const auto is_known = [this](const auto& other) { return nodes_.contains(other.first); };
    const bool comes_first = id < self && x.nodes.size() == nodes_.size()
                             && !context_.peers.registry->is_blank(node_id{id});
    if (!x.nodes.contains(self) || !x.nodes.contains(id)
        || !std::all_of(x.nodes.begin(), x.nodes.end(), is_known) || comes_first
        || x.grants != asked.claims)
      return;
    founded.nodes.emplace(id, x.nodes.at(id));
    if (founded.voters.size() < catalog_voters_max)
      founded.voters.insert(id);
  }
  if (!asked.claims)
    return ask_all({.claims = true});
  founded.mark = make_directory_mark(
    rng::mix(node.environment->seed ^ rng::mix(self ^ context_.peers.past->own().value())
             ^ static_cast<uint64_t>(node.environment->wall_clock_ns())));
  is_found_ = true;
  send(context_.catalog, catalog_found{std::move(founded)});
}

} // namespace caucus::cluster
