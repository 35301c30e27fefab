#include "actors/records/draft_table.hpp"

namespace caucus::records {

void draft_table::begin_command(uint64_t number) {
  command_ = number;
  writes_.clear();
}

void draft_table::forget_up_to(uint64_t number) {
  for (; !by_command_.empty() && by_command_.front().first <= number; by_command_.pop_front())
    if (const auto [command, written] = by_command_.front(); written->second.command == command)
      changes_.erase(written);
}

record_store::value draft_table::find(std::string_view key) const {
  const auto found = changes_.find(key);
  return found != changes_.end() ? found->second.content : committed_.find(key);
}

void draft_table::replace(std::string_view key, const value& before, value after) {
  if (before == after)
    return;
  writes_.add_record(key, after, key, before);
  write(key, std::move(after));
}

void draft_table::set_derived(std::string_view key, value after, std::string_view similar_key) {
  writes_.add_record(key, after, similar_key, similar_key.empty() ? value{} : find(similar_key));
  write(key, std::move(after));
}

void draft_table::write(std::string_view key, value after) {
  auto place = changes_.lower_bound(key);
  if (place == changes_.end() || place->first != key)
    place = changes_.emplace_hint(place, key, change{});
  place->second.content = std::move(after);
  if (std::exchange(place->second.command, command_) != command_)
    by_command_.emplace_back(command_, place);
}

void draft_table::scan_range(std::string_view from, std::string_view end,
                             const visitor& visit) const {
  auto next = changes_.lower_bound(from);
  bool goes_on = true;
  const auto visit_changes_while = [&](const auto& is_included) {
    for (; goes_on && next != changes_.end() && is_included(next->first); ++next)
      goes_on = !next->second.content || visit(next->first, *next->second.content);
  };
  committed_.scan_range(from, end, [&](std::string_view key, std::string_view stored) {
    visit_changes_while([key](std::string_view changed) { return changed < key; });
    if (goes_on && (next == changes_.end() || next->first != key))
      goes_on = visit(key, stored);
    return goes_on;
  });
  visit_changes_while([end](std::string_view changed) { return changed < end; });
}

void draft_table::copy_range(const std::string& from, const std::string& end,
                             table_content& into) const {
  committed_.copy_range(from, end, into);
  for (auto next = changes_.lower_bound(from); next != changes_.end() && next->first < end; ++next)
    into.changes[next->first].content = next->second.content;
}

} // namespace caucus::records
