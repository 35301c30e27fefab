#include "actors/reports/replica_table.hpp"

#include <algorithm>

namespace caucus {

void replica_table::set_first_epoch(uint64_t epoch) {
  const std::lock_guard guard{mutex_};
  first_epoch_ = epoch;
}

void replica_table::change(row_map::iterator which, std::optional<replica_facts> facts) {
  auto& changed = which->second;
  erased_versions_.erase(changed.version);
  by_version_.erase(changed.version);
  changed = {std::move(facts), ++version_};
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
  erased_versions_.insert(version_);
  if (erased_versions_.size() <= erased_max)
    return;
  dropped_version_ = erased_versions_.extract(erased_versions_.begin()).value();
  rows_.erase(by_version_.extract(dropped_version_).mapped());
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

bool replica_table::can_continue(position after) const {
  // For the epoch of another process, this is far above the table's version.
  const auto start_version = after.epoch - first_epoch_;
  // A reader has never seen the rows that were erased before it started.
  const auto known_version = std::max(start_version, after.version);
  return known_version >= dropped_version_ && known_version <= version_;
}

replica_table::changes replica_table::read(position after, size_t bytes_max) const {
  const std::lock_guard guard{mutex_};
  if (!can_continue(after))
    after = {.epoch = first_epoch_ + version_};
  changes found{.reached = {after.epoch, version_}};
  size_t bytes = 0;
  auto next = by_version_.upper_bound(after.version);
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
