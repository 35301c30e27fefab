#include "actors/reports/replica_table.hpp"

namespace caucus {

void replica_table::set_epoch(uint64_t epoch) {
  const std::lock_guard guard{mutex_};
  now_.epoch = epoch;
}

void replica_table::change(row_map::iterator which, std::optional<replica_facts> facts) {
  auto& changed = which->second;
  erased_ += (facts ? 0 : 1) - (changed.facts || changed.version == 0 ? 0 : 1);
  by_version_.erase(changed.version);
  changed = {std::move(facts), ++now_.version};
  by_version_.emplace_hint(by_version_.end(), changed.version, which);
}

void replica_table::set(const std::string& group, replica_facts facts) {
  const std::lock_guard guard{mutex_};
  if (const auto known = rows_.try_emplace(group).first; known->second.facts != facts)
    change(known, std::move(facts));
}

void replica_table::set_fault(const std::string& group, replica_fault fault, uint64_t generation) {
  const std::lock_guard guard{mutex_};
  const auto known = rows_.try_emplace(group).first;
  auto facts = known->second.facts.value_or(replica_facts{});
  if (facts.has_failed())
    return;
  facts.generation = generation;
  facts.leader = {};
  facts.troubles =
    std::make_shared<const replica_facts::trouble>(replica_facts::trouble{std::move(fault)});
  change(known, std::move(facts));
}

void replica_table::note_closed(const std::string& group) {
  const std::lock_guard guard{mutex_};
  const auto known = rows_.find(group);
  if (known == rows_.end() || !known->second.facts)
    return;
  auto facts = *known->second.facts;
  facts.is_open = false;
  facts.leader = {};
  facts.troubles = facts.has_failed() ? facts.troubles : nullptr;
  change(known, std::move(facts));
}

void replica_table::erase(const std::string& group) {
  const std::lock_guard guard{mutex_};
  const auto known = rows_.find(group);
  if (known == rows_.end() || !known->second.facts)
    return;
  change(known, std::nullopt);
  if (erased_ <= erased_max)
    return;
  std::erase_if(by_version_, [](const auto& x) { return !x.second->second.facts; });
  std::erase_if(rows_, [](const auto& x) { return !x.second.facts; });
  erased_ = 0;
  ++now_.epoch;
}

void replica_table::set_stuck(stuck_handlers now) {
  const std::lock_guard guard{mutex_};
  stuck_ = std::move(now);
}

std::optional<replica_facts> replica_table::find(const std::string& group) const {
  const std::lock_guard guard{mutex_};
  const auto known = rows_.find(group);
  return known == rows_.end() ? std::nullopt : known->second.facts;
}

replica_table::changes replica_table::read(position after, size_t bytes_max) const {
  const std::lock_guard guard{mutex_};
  changes found{.reached = now_};
  size_t bytes = 0;
  auto next = by_version_.upper_bound(after.epoch == now_.epoch ? after.version : 0);
  for (; next != by_version_.end() && bytes < bytes_max; ++next) {
    const auto& [group, known] = *next->second;
    found.rows.emplace_back(group, known.facts);
    bytes += group.size() + sizeof(replica_facts)
             + (known.facts ? known.facts->get_troubles().fault.text.size() : 0);
  }
  found.has_more = next != by_version_.end();
  if (found.has_more)
    found.reached.version = next->first - 1;
  return found;
}

replica_table::stuck_handlers replica_table::stuck() const {
  const std::lock_guard guard{mutex_};
  return stuck_;
}

} // namespace caucus
