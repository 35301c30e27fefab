#include "actors/cluster/rules/balance_survey.hpp"

#include "base/ids.hpp"

#include <unordered_map>

namespace caucus::cluster {

namespace {

/// Numbers what it is asked for, in the order of the first time.
template <class Key>
class numbering {
public:
  uint32_t operator()(const Key& key) {
    return numbers_.try_emplace(key, static_cast<uint32_t>(numbers_.size())).first->second;
  }
  [[nodiscard]] const std::unordered_map<Key, uint32_t>& all() const { return numbers_; }

private:
  std::unordered_map<Key, uint32_t> numbers_;
};

using node_numbers = std::unordered_map<uint64_t, node_number>;

balance_group view_of(const group_record& record, const node_numbers& numbers, node_number leader) {
  balance_group group{.leader = leader};
  bool is_steady = !record.is_moving() && record.history.phase == group_phase::running
                   && !record.history.is_unverified && record.state != group_state::held;
  group.voters.reserve(record.places.size());
  for (const auto& at : record.places) {
    const auto number = numbers.find(at.node);
    is_steady = is_steady && number != numbers.end() && at.state == replica_state::intact;
    if (number == numbers.end() || at.is_learner
        || (record.is_moving() && !record.wanted.contains(at.node)))
      continue;
    group.voters.push_back(number->second);
    if (record.chosen.contains(at.node))
      group.chosen.push_back(number->second);
  }
  group.may_transfer = is_steady;
  group.may_move = is_steady && is_placed(record.generation)
                   && group.voters.size() <= record.replicas
                   && (leader != no_node || record.state == group_state::closed);
  return group;
}

} // namespace

uint64_t load_key(const std::string& group) { return hash_group(group, 0).value(); }

balance_view make_balance_view(const node_list& all, const group_records& groups,
                               const std::map<uint64_t, node_load>& loads) {
  balance_view view;
  node_numbers numbers;
  numbering<std::string> zones;
  std::unordered_map<uint64_t, node_number> leaders;
  leaders.reserve(groups.size());
  for (const auto& [id, node] : all.nodes) {
    const auto number = numbers[id] = static_cast<node_number>(view.nodes.size());
    const auto load = loads.find(id);
    const auto& zone = node.traits.zone; // No zone has a blank in its name.
    view.nodes.push_back({.zone = static_cast<uint16_t>(zones(zone.empty() ? node_name(id) : zone)),
                          .priority = load == loads.end() ? uint8_t{0} : load->second.priority,
                          .is_available = load != loads.end() && load->second.is_ready
                                          && node.state == node_state::active,
                          .has_room = node.has_room()});
    if (load != loads.end())
      for (const auto key : load->second.led_groups)
        leaders.emplace(key, number);
  }
  numbering<std::string> kinds;
  view.groups.reserve(groups.size());
  for (const auto& [name, record] : groups) {
    if (record->state == group_state::deleting) {
      view.groups.push_back({.may_move = false, .may_transfer = false});
      continue;
    }
    const auto leader = leaders.find(load_key(name));
    auto& group = view.groups.emplace_back(
      view_of(*record, numbers, leader == leaders.end() ? no_node : leader->second));
    group.kind = kinds(is_placed(record->generation) ? kind_of(name) : "");
  }
  for (const auto& [id, node] : all.nodes) {
    auto& offers = view.nodes[numbers.at(id)].offers;
    offers.resize(kinds.all().size());
    for (const auto& [kind, number] : kinds.all())
      offers[number] = node.kinds.contains(kind);
  }
  return view;
}

} // namespace caucus::cluster
