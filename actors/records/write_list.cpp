#include "actors/records/write_list.hpp"

#include "actors/records/difference.hpp"

#include <stdexcept>

namespace caucus::records {

namespace {

/// The first byte of a write. Stored, so append only.
enum class write_type : char { record, difference, discard, erased_front, head };

constexpr size_t smallest_base_bytes = 128;

template <class T>
T required(std::optional<T> taken) {
  if (!taken)
    throw std::runtime_error{"the writes of an entry don't decode"};
  return *taken;
}

void copy_record(std::string_view key, const record_store::value& before, record_store::value after,
                 record_table& into, write_observer& observer) {
  observer.on_record(key, before, after);
  if (is_derived(key))
    into.set_derived(key, std::move(after));
  else
    into.replace(key, before, std::move(after));
}

record_store::value find_unless_derived(const record_table& table, std::string_view key) {
  return is_derived(key) ? std::nullopt : table.find(key);
}

bool copy_difference(std::string_view& writes, record_table& into, write_observer& observer) {
  const auto key = required(take_bytes(writes));
  const auto other_key = required(take_bytes(writes));
  const auto checksum = required(take_length(writes));
  const auto steps = required(take_bytes(writes));
  const auto base = into.find(other_key.empty() ? key : other_key);
  auto after =
    base && checksum_of(*base) == checksum ? apply_difference(*base, steps) : std::nullopt;
  if (!after)
    return false;
  if (other_key.empty() && !is_derived(key))
    copy_record(key, base, std::move(after), into, observer);
  else
    copy_record(key, find_unless_derived(into, key), std::move(after), into, observer);
  return true;
}

bool copy_erased_front(std::string_view& writes, record_table& into) {
  const std::string prefix{required(take_bytes(writes))};
  const auto first = required(take_bytes(writes));
  const std::string last{required(take_bytes(writes))};
  std::vector<std::pair<std::string, std::string>> records;
  into.scan_range(std::string{first}, last + '\0', [&](auto key, auto value) {
    records.emplace_back(key, value);
    return true;
  });
  if (records.empty())
    return false;
  into.erase_front(prefix, records);
  return true;
}

} // namespace

void write_list::add_record(std::string_view key, const record_store::value& after,
                            std::string_view base_key, const record_store::value& base) {
  std::string steps;
  if (after && base && base->size() >= smallest_base_bytes)
    append_difference(steps, *base, *after);
  if (steps.empty() || steps.size() > after->size() / 4 * 3) {
    bytes_ += static_cast<char>(write_type::record);
    return append_record(bytes_, {key, after});
  }
  bytes_ += static_cast<char>(write_type::difference);
  append_bytes(bytes_, key);
  append_bytes(bytes_, base_key == key ? "" : base_key);
  append_length(bytes_, checksum_of(*base));
  append_bytes(bytes_, steps);
}

void write_list::add_discard(std::string_view from, std::string_view end) {
  bytes_ += static_cast<char>(write_type::discard);
  append_bytes(bytes_, from);
  append_bytes(bytes_, end);
}

void write_list::add_erased_front(std::string_view prefix, record_store::record_list records) {
  bytes_ += static_cast<char>(write_type::erased_front);
  append_bytes(bytes_, prefix);
  append_bytes(bytes_, records.front().first);
  append_bytes(bytes_, records.back().first);
}

void write_list::add_head(char id, std::string_view content) {
  bytes_ += static_cast<char>(write_type::head);
  append_record(bytes_, {{&id, 1}, content});
}

void write_list::clear() {
  constexpr size_t kept_bytes_max = 4096;
  bytes_.clear();
  if (bytes_.capacity() > kept_bytes_max)
    bytes_.shrink_to_fit();
}

bool copy_writes(std::string_view writes, record_table& into, write_observer& observer) {
  bool has_fitted = true;
  while (!writes.empty()) {
    const write_type type{writes.front()};
    writes.remove_prefix(1);
    if (type == write_type::record) {
      const auto x = required(take_record(writes));
      copy_record(x.key, find_unless_derived(into, x.key), record_store::value{x.value}, into,
                  observer);
    } else if (type == write_type::difference) {
      has_fitted &= copy_difference(writes, into, observer);
    } else if (type == write_type::discard) {
      const std::string from{required(take_bytes(writes))};
      into.discard(from, std::string{required(take_bytes(writes))});
    } else if (type == write_type::erased_front) {
      has_fitted &= copy_erased_front(writes, into);
    } else if (type == write_type::head) {
      const auto x = required(take_record(writes));
      observer.on_head(x.key.at(0), required(x.value));
    } else {
      throw std::runtime_error{"a newer release of Caucus has written this entry"};
    }
  }
  return has_fitted;
}

} // namespace caucus::records
