#include "actors/data/element_reader.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus::classes {

namespace {

data::element_reader& source_of(const collection& x) {
  if (x.source == nullptr)
    throw std::logic_error{"only the actor's own handlers can read a collection's elements"};
  return *x.source;
}

} // namespace

collection& collection::operator=(collection&& other) noexcept {
  if (this == &other)
    return *this;
  clear();
  std::swap(header, other.header);
  std::swap(changes, other.changes);
  if (other.source != nullptr)
    source = other.source;
  return *this;
}

void collection::clear() noexcept {
  header = {};
  delete std::exchange(changes, nullptr);
}

std::optional<std::string> collection::find(const std::string& key) const {
  if (changes != nullptr)
    if (const auto changed = changes->find(key); changed != changes->end())
      return changed->second;
  return header.id != 0 ? source_of(*this).find(header.id, key) : std::nullopt;
}

collection::element_list collection::scan(const key_range& keys, size_t limit) const {
  const change_map unchanged;
  const auto& changed = changes != nullptr ? *changes : unchanged;
  auto next = changed.lower_bound(keys.from);
  element_list found;
  const auto add_changes_below = [&](std::string_view end) {
    for (; next != changed.end() && found.size() < limit && (end.empty() || next->first < end);
         ++next)
      if (const auto& value = next->second)
        found.emplace_back(next->first, *value);
  };
  if (header.id != 0 && limit != 0)
    source_of(*this).scan(header.id, keys, [&](auto key, auto value) {
      add_changes_below(key);
      if (found.size() < limit && (next == changed.end() || next->first != key))
        found.emplace_back(key, value);
      return found.size() < limit;
    });
  add_changes_below(keys.end);
  return found;
}

void collection::write(std::string key, std::optional<std::string> value) {
  if (source != nullptr) {
    auto growth = value ? std::ssize(*value) : 0;
    if (changes != nullptr)
      if (const auto earlier = changes->find(key); earlier != changes->end() && earlier->second)
        growth -= std::ssize(*earlier->second);
    source->count_write(growth);
  }
  if (changes == nullptr)
    changes = new change_map;
  if (source != nullptr && !source->is_in_call())
    changes->migrated.insert(key);
  else
    changes->migrated.erase(key);
  changes->insert_or_assign(std::move(key), std::move(value));
}

std::string collection::key_at(uint64_t position) const {
  if (position >= header.size)
    throw std::out_of_range{"a list of " + std::to_string(header.size)
                            + " elements has no position " + std::to_string(position)};
  return encode_key(header.first + position);
}

codec_error collection::save(writer& to, const key_thunks* key) const {
  if (to.layout() != nullptr)
    to.layout()->scalar(
      key != nullptr ? ("stored_map with the key " + key->name()).c_str() : "stored_list", 0);
  return to(header.id, header.size, header.first, header.revision);
}

codec_error collection::load(reader& from) {
  clear();
  const auto failed = from(header.id, header.size, header.first, header.revision);
  if (source != nullptr && header.id != 0)
    source->note_owned(header.id);
  return failed;
}

void require_element(codec_error failed, reader& from) {
  if (failed || !from.at_end())
    data::element_reader::fail_replica(std::make_exception_ptr(
      unreadable_command{"this program can't read an element of a collection"}));
}

} // namespace caucus::classes
