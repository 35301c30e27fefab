#include "actors/modules/collections/element_store.hpp"

namespace caucus::data {

namespace {

std::string key_of_dropped(uint64_t position) {
  return messaging::make_key(key_spaces::dropped_collection, position);
}

void copy_changes(const data_model::collection& field, const classes::collection& from,
                  const type_versions* limits, element_changes& into) {
  for (const auto& change : *from.changes) {
    auto value = change.second;
    if (value) {
      if (limits != nullptr && !limits->empty()) {
        const auto& type = *field.thunks->value;
        value = convert_element(type, *value, limits);
        into.loses_fields |=
          convert_element(type, *value, nullptr) != convert_element(type, *change.second, nullptr);
      }
      if (const auto why = objection_to_element(field.name, change.first.size(), value->size());
          !why.empty() && !from.changes->migrated.contains(change.first))
        throw std::length_error{why};
      into.bytes += value->size();
    }
    if (into.bytes > element_reader::bytes_max)
      throw_too_many_written_bytes();
    into.records.emplace_back(element_key(from.header.id, change.first), std::move(value));
  }
}

} // namespace

std::string convert_element(const classes::value_thunks& type, std::string_view value,
                            const type_versions* limits) {
  std::string older;
  classes::reader from{value};
  classes::writer to{older, nullptr, limits};
  require_element(type.copy(&from, &to), from);
  return older;
}

std::string objection_to_element(const std::string& collection, size_t key_bytes,
                                 size_t value_bytes) {
  if (key_bytes > key_bytes_max)
    return "a key of '" + collection + "' has more than " + std::to_string(key_bytes_max)
           + " bytes";
  if (value_bytes > element_bytes_max)
    return "an element of '" + collection + "' has more than " + std::to_string(element_bytes_max)
           + " bytes";
  return {};
}

element_changes element_store::prepare(void* state, std::vector<uint64_t> owned,
                                       const type_versions* limits) const {
  element_changes made{.dropped = std::move(owned)};
  for (const auto& field : model_.collections) {
    if (!model_.is_stored(field, limits))
      continue;
    auto& member = field.thunks->in(state);
    if (member.header.id != 0 && std::erase(made.dropped, member.header.id) == 0)
      throw std::logic_error{"the collection '" + field.name + "' comes from another call"};
    if (member.changes == nullptr)
      continue;
    if (member.header.id == 0)
      member.header.id = last_id_ + ++made.new_collections;
    ++member.header.revision;
    copy_changes(field, member, limits, made);
  }
  return made;
}

uint64_t element_store::apply(element_changes changes) {
  last_id_ += changes.new_collections;
  uint64_t hash = 0;
  for (auto& record : changes.records) {
    hash += records::digest_of(record.first, record.second ? *record.second : std::string_view{});
    table_.replace(record.first, table_.find(record.first), std::move(record.second));
  }
  for (const auto id : changes.dropped)
    drop(id);
  return hash;
}

void element_store::stage(classes::collection_header& to, const std::string& key,
                          std::string value) {
  if (to.id == 0)
    to.id = ++last_id_;
  const auto record = element_key(to.id, key.empty() ? classes::encode_key(to.size) : key);
  const auto before = table_.find(record);
  to.size += before ? 0 : 1;
  table_.replace(record, before, std::move(value));
}

void element_store::drop(uint64_t collection) {
  table_.replace(key_of_dropped(end_dropped_++), {}, element_key(collection));
}

void element_store::scan_garbage(
  const std::function<bool(std::string_view, std::string_view)>& visit) const {
  bool goes_on = true;
  for (auto position = first_dropped_; position != end_dropped_ && goes_on; ++position) {
    const auto prefix = table_.find(key_of_dropped(position)).value();
    table_.scan_prefix(
      prefix, [&](auto key, auto value) { return goes_on = visit(key, value); },
      position == first_dropped_ ? last_freed_key_ + '\0' : "");
    goes_on = goes_on && visit(key_of_dropped(position), prefix);
  }
}

uint64_t element_store::plan_freeing() const {
  constexpr uint64_t records_max = 2000;
  constexpr uint64_t bytes_max = uint64_t{4} << 20;
  uint64_t count = 0;
  uint64_t bytes = 0;
  scan_garbage([&](auto, auto value) {
    bytes += value.size();
    return ++count < records_max && bytes < bytes_max;
  });
  return count;
}

void element_store::free_records(uint64_t count) {
  classes::collection::element_list found;
  if (count != 0)
    scan_garbage([&](auto key, auto value) {
      found.emplace_back(key, value);
      return found.size() < count;
    });
  constexpr size_t many_records = 1000;
  if (const auto prefix = table_.find(key_of_dropped(first_dropped_));
      prefix && found.size() >= many_records && found.back().first.starts_with(*prefix)) {
    table_.erase_front(*prefix, found);
    last_freed_key_ = found.back().first;
    return;
  }
  for (auto& [key, value] : found) {
    table_.replace(key, std::move(value), {});
    const bool ends_collection = key == key_of_dropped(first_dropped_);
    first_dropped_ += ends_collection ? 1 : 0;
    last_freed_key_ = ends_collection ? "" : key;
  }
}

} // namespace caucus::data
