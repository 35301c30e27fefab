#pragma once

#include "caucus/detail/classes/collection.hpp"

namespace caucus {

// Members of a named actor that can grow beyond memory (docs/reference/collections.md). A call pays
// only for the elements that it touches. Reads return copies, which are const because a change to
// them would be lost.

/// A map in the order of its keys.
template <class Key, class Value>
class stored_map : public classes::basic_collection<Value> {
public:
  static_assert((classes::check_key<Key>(), true)); // It reports a wrong type itself.
  using key_type = Key;
  using page_type = std::vector<std::pair<Key, Value>>;

  [[nodiscard]] bool contains(const Key& key) const {
    return elements_.find(classes::encode_key(key)).has_value();
  }
  [[nodiscard]] std::optional<const Value> find(const Key& key) const {
    if (const auto bytes = elements_.find(classes::encode_key(key)))
      return std::optional<const Value>{std::in_place, classes::decode_element<Value>(*bytes)};
    return std::nullopt;
  }
  /// Returns whether the key is new.
  bool set(const Key& key, const Value& value) {
    const bool is_new = !contains(key);
    elements_.write(classes::encode_key(key), classes::encode_element(value));
    elements_.header.size += is_new ? 1 : 0;
    return is_new;
  }
  /// Calls `change(Value&)` and stores the outcome. A new key begins with `Value{}`.
  template <class Change>
  void update(const Key& key, Change change) {
    static_assert(
      !std::is_invocable_v<Change&, Value>,
      "caucus: the function of update must take a Value& or an auto&, or its change would be lost");
    Value value = find(key).value_or(Value{});
    change(value);
    set(key, value);
  }
  /// Returns whether the key was there.
  bool erase(const Key& key) {
    if (!contains(key))
      return false;
    elements_.write(classes::encode_key(key), std::nullopt);
    --elements_.header.size;
    return true;
  }

  // Each of these returns up to `limit` elements. A shorter page is the last one.
  [[nodiscard]] page_type first(size_t limit) const { return read({}, limit); }
  [[nodiscard]] page_type from(const Key& key, size_t limit) const {
    return read({classes::encode_key(key)}, limit);
  }
  [[nodiscard]] page_type after(const Key& key, size_t limit) const {
    return read({classes::encode_key(key) + '\0'}, limit);
  }
  /// The keys [lowest, end).
  [[nodiscard]] page_type range(const Key& lowest, const Key& end, size_t limit) const {
    return read({classes::encode_key(lowest), classes::encode_key(end)}, limit);
  }

private:
  using classes::basic_collection<Value>::elements_;

  [[nodiscard]] page_type read(const classes::collection::key_range& keys, size_t limit) const {
    page_type found;
    for (const auto& element : elements_.scan(keys, limit)) {
      std::string_view key{element.first};
      found.emplace_back(classes::take_key<Key>(key),
                         classes::decode_element<Value>(element.second));
    }
    return found;
  }
};

/// A sequence that grows at its end, and shrinks at both. Positions count from 0. Using an element
/// that doesn't exist throws `std::out_of_range`.
template <class Value>
class stored_list : public classes::basic_collection<Value> {
public:
  using page_type = std::vector<Value>;

  [[nodiscard]] std::conditional_t<std::is_class_v<Value>, const Value, Value>
  at(uint64_t position) const {
    return classes::decode_element<Value>(elements_.find(elements_.key_at(position)).value());
  }
  void set(uint64_t position, const Value& value) {
    elements_.write(elements_.key_at(position), classes::encode_element(value));
  }
  void push_back(const Value& value) {
    auto& header = elements_.header;
    elements_.write(classes::encode_key(header.first + header.size),
                    classes::encode_element(value));
    ++header.size;
  }
  void pop_back() { remove(this->empty() ? 0 : this->size() - 1); }
  void pop_front() {
    remove(0);
    ++elements_.header.first;
  }

  // Each of these returns up to `limit` elements, in the list's order.
  [[nodiscard]] page_type first(size_t limit) const { return from(0, limit); }
  [[nodiscard]] page_type last(size_t limit) const {
    return from(limit < this->size() ? this->size() - limit : 0, limit);
  }
  [[nodiscard]] page_type from(uint64_t position, size_t limit) const {
    page_type found;
    if (position < this->size())
      for (const auto& element : elements_.scan(
             {elements_.key_at(position), elements_.key_at(this->size() - 1) + '\0'}, limit))
        found.push_back(classes::decode_element<Value>(element.second));
    return found;
  }

private:
  using classes::basic_collection<Value>::elements_;

  void remove(uint64_t position) {
    elements_.write(elements_.key_at(position), std::nullopt);
    --elements_.header.size;
  }
};

} // namespace caucus
