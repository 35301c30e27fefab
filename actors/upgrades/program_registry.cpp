#include "actors/upgrades/program_registry.hpp"

#include "actors/messaging/formats.hpp"
#include "actors/upgrades/group_version.hpp"
#include "actors/workers/thrown.hpp"

#include <ranges>

namespace caucus::upgrades {

namespace {

constexpr size_t reports_in_page_max = 64;
constexpr size_t unswitched_keys_max = 256;

std::string describe_key(const std::string& key) {
  return (is_own_actor_key(key) ? "the actor '" + key.substr(2) : "the kind '" + key) + "'";
}

program_registry::own_program_ptr derive_program(const handler_table& table) {
  auto own = std::make_shared<program_registry::own_program>();
  own->schema = std::make_shared<const program_schema>(schema_of(table));
  own->used_types = types_used_by(table);
  own->layout = layout_of(table);
  own->encoded_layout = std::make_shared<const std::string>(messaging::encode(own->layout));
  return own;
}

} // namespace

std::string program_registry::describe_refusal(const std::string& key, const own_program& own,
                                               const version_record& record) {
  const auto why = why_older(*own.schema, record);
  if (why.empty())
    return {};
  const bool is_elsewhere = differ_only_elsewhere(*own.schema, record.program, own.used_types);
  return "this program is too old for "
         + (is_elsewhere ? "the messages that the cluster's actors send" : describe_key(key)) + ": "
         + why + "; start the newer program";
}

result<void> program_registry::check_layout(const std::string& key, const own_program& own,
                                            std::string_view recorded) const {
  if (recorded == *own.encoded_layout)
    return {};
  const auto layout = messaging::try_decode<program_layout>(recorded);
  if (!layout)
    return error{errc::malformed,
                 "the recorded layout of " + describe_key(key) + " doesn't decode"};
  if (const auto why = why_misread(*layout, own.layout, how_.accepted_changes); !why.empty())
    return error{errc::version_mismatch,
                 "this program would misread the data of " + describe_key(key) + ": " + why};
  return {};
}

result<void> program_registry::enter(const std::string& key, const handler_table& table) {
  if (table.state.list_types == nullptr)
    return {};
  std::unique_lock guard{mutex_};
  auto& own = own_programs_[{table.rows.data(), table.version}];
  try { // The application's constructors, and its `inspect`.
    if (!own)
      own = derive_program(table);
  } catch (...) {
    return error{errc::machine_failed, "its state can't be made or written: " + describe_thrown()};
  }
  auto& x = entry_of(key);
  if (x.own) // Whoever opens a name again with another type is refused elsewhere.
    return {};
  const auto& record = x.agreed->record;
  if (auto refusal = describe_refusal(key, *own, record); !refusal.empty())
    return error{errc::version_mismatch, std::move(refusal)};
  if (const auto missing = messages_lost_in_conversion(*own->schema, record.program))
    return error{
      errc::version_mismatch,
      "this program lacks " + std::to_string(missing) + " of the messages that " + describe_key(key)
        + " has in the form with atoms: keep their names and parameter types "
          "(docs/other-ways/actors-with-atoms.md), or raise the version to remove them on purpose"};
  if (x.recorded_layout)
    if (auto checked = check_layout(key, *own, *x.recorded_layout); !checked)
      return checked;
  x.own = own;
  if (how_.on_demand && record.serial != 0)
    x.unproven = "this node is starting";
  x.table = table;
  x.is_deciding = how_.on_demand != nullptr;
  set_agreed(x, record);
  return {};
}

std::shared_ptr<group_version> program_registry::open(const std::string& key,
                                                      const std::string& group) {
  const std::lock_guard guard{mutex_};
  const auto found = entries_.find(key);
  if (found == entries_.end() || !found->second.own)
    return nullptr;
  auto made = std::make_shared<group_version>(shared_from_this(), group);
  made->entry_ = &found->second;
  auto& groups = found->second.groups;
  if (groups.size() == groups.capacity())
    std::erase_if(groups, [](const auto& x) { return x.expired(); });
  groups.push_back(made);
  if (found->second.is_limited)
    undecided_.insert(key);
  if (how_.on_demand)
    changed_groups_.push_back(made);
  return made;
}

std::shared_ptr<group_version> program_registry::open_alone(const handler_table& table) {
  const auto registry = std::make_shared<program_registry>(setup{});
  const auto key = own_actor_key({});
  return registry->enter(key, table) ? registry->open(key, {}) : nullptr;
}

program_registry::entry& program_registry::entry_of(const std::string& key) {
  auto& x = entries_[key];
  if (x.key.empty()) // Replicas read it without the lock.
    x.key = key;
  return x;
}

void program_registry::set_agreed(entry& x, version_record record) {
  const auto id = fingerprint(record);
  const bool is_limited = x.own && (record.serial == 0 || *x.own->schema != record.program);
  x.agreed = std::make_shared<const version_terms>(
    x.own ? version_terms::of(std::move(record), *x.own->schema, x.table)
          : version_terms{.record = std::move(record), .id = id});
  x.agreed_id = id;
  x.is_limited = is_limited;
  if (!is_limited) {
    undecided_.erase(x.key);
    x.is_deciding = x.has_older_node = x.has_dropped = x.has_discarded = x.has_waiting_calls =
      false;
    x.unproven.clear();
  } else if (id != 0) {
    undecided_.insert(x.key);
  }
  note_report_changed(x);
}

void program_registry::note_report_changed(entry& x) {
  by_revision_.erase(x.revision);
  by_revision_.emplace(x.revision = ++revision_, &x);
}

void program_registry::adopt(const std::string& key, const version_record& record) {
  const std::lock_guard guard{mutex_};
  if (record.serial != 0)
    adopt(entry_of(key), record);
}

void program_registry::adopt(entry& x, const version_record& record) {
  const auto before = x.agreed;
  if (record == before->record)
    return;
  auto merged = merge(before->record, record);
  if (merged == before->record)
    return;
  set_agreed(x, std::move(merged));
  if (how_.on_demand)
    changed_groups_.insert(changed_groups_.end(), x.groups.begin(), x.groups.end());
  ++changes_;
  switches_ += before->record.serial != 0 ? 1 : 0;
}

void program_registry::take_verdict(const std::string& key, const upgrade_verdict& x,
                                    bool may_wait) {
  const std::lock_guard guard{mutex_};
  auto& known = entry_of(key);
  if (x.next)
    adopt(known, *x.next);
  known.has_older_node = x.has_older_node;
  known.is_deciding = known.is_limited && !x.is_certain && may_wait;
}

void program_registry::set_unswitched(std::map<std::string, uint64_t> counts) {
  while (counts.size() > unswitched_keys_max)
    counts.erase(counts.begin());
  const std::lock_guard guard{mutex_};
  unswitched_ = std::move(counts);
}

void program_registry::set_unproven(const std::string& key, std::string reason) {
  const std::lock_guard guard{mutex_};
  auto& x = entry_of(key);
  if (!x.is_limited) // The switch has happened meanwhile.
    return;
  if (x.unproven.empty() != reason.empty())
    note_report_changed(x);
  x.unproven = std::move(reason);
}

void program_registry::adopt_layout(const std::string& key, layout_ptr layout) {
  const std::lock_guard guard{mutex_};
  auto& recorded = entry_of(key).recorded_layout;
  if (recorded != layout && (!recorded || *recorded != *layout))
    ++changes_;
  recorded = std::move(layout);
}

program_page program_registry::answer(const program_query& x) const {
  const std::lock_guard guard{mutex_};
  program_page page{.process = how_.process,
                    .revision = revision_,
                    .defers = how_.defers,
                    .unswitched = unswitched_};
  auto next = by_revision_.upper_bound(x.process == how_.process ? x.after_revision : 0);
  for (; next != by_revision_.end() && page.reports.size() < reports_in_page_max; ++next) {
    const auto& one = *next->second;
    page.reports.push_back(
      {one.key, one.own && one.unproven.empty() ? std::optional{*one.own->schema} : std::nullopt,
       one.agreed->record});
  }
  page.has_more = next != by_revision_.end();
  if (page.has_more)
    page.revision = next->first - 1;
  return page;
}

program_registry::status program_registry::status_of(const entry& x) {
  return {x.key,
          x.own ? x.own->schema : nullptr,
          x.agreed,
          x.has_dropped,
          x.unreadable_version,
          x.own,
          x.recorded_layout,
          x.has_discarded,
          x.unproven,
          x.has_waiting_calls};
}

std::optional<program_registry::status> program_registry::find(const std::string& key) const {
  const std::lock_guard guard{mutex_};
  const auto found = entries_.find(key);
  return found == entries_.end() ? std::nullopt : std::optional{status_of(found->second)};
}

std::vector<program_registry::status> program_registry::all() const {
  const std::lock_guard guard{mutex_};
  return entries_ | std::views::values | std::views::transform(status_of)
         | std::ranges::to<std::vector>();
}

std::vector<program_registry::status> program_registry::undecided() const {
  const std::lock_guard guard{mutex_};
  std::vector<status> found;
  found.reserve(undecided_.size());
  for (const auto& key : undecided_)
    found.push_back(status_of(entries_.at(key)));
  return found;
}

bool program_registry::has_undecided() const {
  const std::lock_guard guard{mutex_};
  return !undecided_.empty();
}

std::vector<std::weak_ptr<group_version>> program_registry::take_changed_groups() {
  const std::lock_guard guard{mutex_};
  return std::exchange(changed_groups_, {});
}

std::vector<std::weak_ptr<group_version>> program_registry::take_groups_for_old_leaders() {
  const std::lock_guard guard{mutex_};
  return std::exchange(groups_for_old_leaders_, {});
}

} // namespace caucus::upgrades
