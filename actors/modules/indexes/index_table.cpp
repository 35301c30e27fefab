#include "actors/modules/indexes/index_table.hpp"

namespace caucus::data {

namespace {

// One of these follows the prefix of an index.
constexpr char failure_tag = 0; ///< Then the name of an actor for which the function has thrown.
constexpr char entry_tag = 1;

/// Of elements. One entry of the log can call the function for many actors.
constexpr uint64_t index_reads_max = 16;

/// Returns false if the application's function has thrown.
bool try_add_keys(const data_model::index& index, const void* state,
                  std::vector<std::string>& keys) {
  try {
    index.thunks->add_keys(state, keys);
    return true;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (...) {
    return false;
  }
}

} // namespace

const data_model::index* index_table::declaration_of(uint32_t id) const {
  const auto found = std::ranges::find(model_.indexes, id, &data_model::index::id);
  return found != model_.indexes.end() ? &*found : nullptr;
}

void index_table::switch_to(const std::set<uint32_t>& ids, bool has_actors) {
  for (const auto& [id, index] : indexes_)
    if (!ids.contains(id) && !index.prefix.empty())
      table_.discard(index.prefix, records::end_of_prefix(index.prefix));
  std::erase_if(indexes_, [&](const auto& x) { return !ids.contains(x.first); });
  for (const auto& index : model_.indexes)
    if (ids.contains(index.id) && !indexes_.contains(index.id))
      indexes_.emplace(index.id,
                       stored_index{messaging::make_key(key_spaces::index_entry, ++last_number_),
                                    has_actors ? std::optional<std::string>{""} : std::nullopt});
}

void index_table::mark_missing(const std::set<uint32_t>& ids) {
  for (const auto& index : model_.indexes)
    if (ids.contains(index.id))
      indexes_.emplace(index.id, stored_index{.is_outdated = true});
}

void index_table::mark_undeclared() {
  for (auto& [id, index] : indexes_)
    index.is_outdated = index.is_outdated || declaration_of(id) == nullptr;
}

index_table::entry_list index_table::entries_of(std::string_view actor, const void* state,
                                                uint32_t only) const {
  entry_list entries;
  for (const auto& stored : indexes_) {
    const auto& index = stored.second;
    const auto* declared =
      only == 0 || only == stored.first ? declaration_of(stored.first) : nullptr;
    if (declared == nullptr || index.is_outdated
        || (index.last_filled && actor > *index.last_filled))
      continue;
    const auto first = entries.size();
    const bool has_keys =
      reader_.limited([&] { return try_add_keys(*declared, state, entries); }, index_reads_max);
    if (!has_keys) {
      entries.resize(first);
      entries.emplace_back();
    }
    for (auto& key : std::span{entries}.subspan(first))
      key = std::move((index.prefix + (has_keys ? entry_tag : failure_tag))
                        .append(key, 0, key_bytes_max)
                        .append(actor));
  }
  std::ranges::sort(entries);
  return entries;
}

void index_table::verify(const entry_list& entries) {
  for (const auto& key : entries)
    if (!table_.find(key))
      for (auto& [id, index] : indexes_)
        index.is_outdated = index.is_outdated || key.starts_with(index.prefix);
}

void index_table::update(std::string_view actor, const entry_list& before,
                         const entry_list& after) {
  mark_undeclared();
  if (updates_to_verify_ != 0 && !before.empty()) {
    --updates_to_verify_;
    verify(before);
  }
  for (const auto& key : before)
    if (!std::ranges::binary_search(after, key))
      table_.set_derived(key, {});
  for (const auto& key : after)
    if (!std::ranges::binary_search(before, key))
      table_.set_derived(key, classes::encode_key(static_cast<uint16_t>(actor.size())));
}

std::optional<std::string> index_table::last_filled(uint32_t id) const {
  const auto found = indexes_.find(id);
  return found == indexes_.end() || found->second.is_outdated ? std::nullopt
                                                              : found->second.last_filled;
}

uint64_t index_table::count_outdated() const {
  return static_cast<uint64_t>(std::ranges::count_if(indexes_, [this](const auto& x) {
    return x.second.is_outdated && declaration_of(x.first) != nullptr;
  }));
}

uint32_t index_table::find_unfilled() const {
  for (const auto& [id, index] : indexes_)
    if (last_filled(id))
      return id;
  return 0;
}

void index_table::extend(uint32_t id, const std::string& last_actor) {
  auto& last = indexes_.at(id).last_filled;
  if (last_actor.empty())
    last.reset();
  else if (last < last_actor)
    last = last_actor;
}

reply<std::string> index_table::open(uint32_t id) const {
  const auto found = indexes_.find(id);
  const auto* declared = declaration_of(id);
  if (found == indexes_.end() || declared == nullptr)
    return refusal{"index_not_ready",
                   "the version that the kind runs doesn't have this index, or a node's program "
                   "lacks it (see caucus kinds)",
                   503};
  if (found->second.is_outdated)
    return refusal{
      "index_outdated",
      "a node has run a program in which the index '" + declared->name
        + "' is missing, or gives other keys; run 'caucus configure KIND --refill-indexes'",
      409};
  if (found->second.last_filled)
    return refusal{"index_not_ready", "the index '" + declared->name + "' is still being filled",
                   503};
  return found->second.prefix;
}

reply<bool> index_table::contains(uint32_t id, const index_entry& entry) const {
  const auto prefix = open(id);
  if (const auto* refused = prefix.refused())
    return *refused;
  return table_.find(prefix.value() + entry_tag + entry.bytes).has_value();
}

reply<std::vector<index_entry>> index_table::search(const index_query& query) const {
  const auto opened = open(query.index);
  if (const auto* refused = opened.refused())
    return *refused;
  const auto prefix = opened.value() + entry_tag;
  std::string failed;
  table_.scan_prefix(opened.value() + failure_tag, [&](auto key, auto) {
    failed = key.substr(prefix.size());
    return false;
  });
  if (!failed.empty())
    return refusal{
      "index_failed",
      "the index's function throws for the actor '" + failed
        + "'; change or erase that actor, or correct the function and raise the index's version",
      409};
  const auto end = query.end.empty() ? records::end_of_prefix(prefix) : prefix + query.end;
  std::vector<index_entry> found;
  table_.scan_range(prefix + query.from, end, [&](auto key, auto value) {
    found.push_back({std::string{key.substr(prefix.size())}, classes::take_key<uint16_t>(value)});
    return found.size() < std::min(query.limit, page_items_max + 1);
  });
  return found;
}

} // namespace caucus::data
