#include "actors/cluster/directory_search.hpp"

#include "actors/cluster/placement.hpp"

namespace caucus::cluster {

membership::configuration to_configuration(const address_book& nodes, const node_set& voters) {
  membership::configuration members;
  for (const auto& [id, address] : nodes) {
    (voters.contains(id) ? members.voters : members.learners).insert(node_id{id});
    if (const auto where = parse_endpoint(address))
      members.addresses.emplace(node_id{id}, *where);
  }
  return members;
}

address_book directory_search::known_nodes() const {
  address_book nodes{{at_.self(), to_string(at_.node.own_address())}};
  for (const auto& [id, peer] : at_.node.cluster.all())
    if (!peer.places.empty())
      nodes.emplace(id.value(), to_string(peer.places.front()));
  return nodes;
}

bool directory_search::promise(uint64_t to) {
  if (promised_to_ != to && at_.now_ns() < promised_until_ns_)
    return false;
  promised_to_ = to;
  promised_until_ns_ = at_.now_ns() + at_.timeouts_ns(10); // Longer than a round.
  return true;
}

survey_answer directory_search::answer(uint64_t from, survey asked) {
  return {.nodes = known_nodes(), .grants = asked.claims && promise(from)};
}

void directory_search::look(bool is_wanted) {
  if (missing_ != 0)
    return;
  nodes_ = known_nodes();
  if (nodes_.size() > 1 || is_wanted)
    ask_all({});
}

void directory_search::ask_all(survey what) {
  answers_.clear();
  for (const auto& node : nodes_) {
    const auto id = node.first;
    if (id != at_.self() && at_.node.gate->spoken_by(node_id{id}) < feature_level::directory)
      continue;
    ++missing_;
    at_.ask<survey_answer>(id, {.what = what}, [this, id, what](const result<survey_answer>& told) {
      if (told && told->mark == 0)
        answers_.emplace(id, *told);
      else if (told
               && told->voters
                    == node_set{
                      at_.self()}) // With a disk that is lost: it mustn't lead alone again.
        on_found_({.mark = told->mark});
      else if (told && !told->voters.empty())
        on_found_(*told);
      if (--missing_ == 0)
        decide(what);
    });
  }
}

void directory_search::decide(survey asked) {
  const auto& node = at_.node;
  if (answers_.size() != nodes_.size() || nodes_.size() > membership::members_max
      || !node.peers->founding().id
      || (nodes_.size() > 1 && node.gate->level() < feature_level::directory))
    return;
  survey_answer founded;
  for (const auto& [id, told] : answers_) {
    const auto is_known = [this](const auto& x) { return nodes_.contains(x.first); };
    const bool comes_first = id < at_.self() && told.nodes.size() == nodes_.size();
    if (!told.nodes.contains(at_.self()) || !told.nodes.contains(id)
        || !std::all_of(told.nodes.begin(), told.nodes.end(), is_known) || comes_first
        || told.grants != asked.claims)
      return;
    founded.nodes.emplace(id, told.nodes.at(id));
    if (founded.voters.size() < directory_voters_max)
      founded.voters.insert(id);
  }
  if (!asked.claims)
    return ask_all({.claims = true});
  founded.mark =
    make_directory_mark(rng::mix(node.environment->seed ^ rng::mix(at_.self())
                                 ^ static_cast<uint64_t>(node.environment->wall_clock_ns())));
  on_found_(founded);
}

} // namespace caucus::cluster
