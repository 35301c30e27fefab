#pragma once

#include "caucus/detail/classes/ordered_key.hpp"
#include "caucus/detail/classes/thunks.hpp"

namespace caucus::data {
class element_reader;
}

namespace caucus::classes {

/// What an actor's state has of a collection.
struct collection_header {
  uint64_t id = 0; ///< Begins the keys of its records. 0: it has none.
  uint64_t size = 0;
  uint64_t first = 0;    ///< The key of a list's first element.
  uint64_t revision = 0; ///< Counts the commands that have written elements.
};

/// A collection without its types: the shard's records, and the changes of the running command.
class collection {
public:
  using element_list = std::vector<std::pair<std::string, std::string>>;
  /// The keys [from, end). An empty `end` sets no bound.
  struct key_range {
    std::string from{};
    std::string end{};
  };
  struct change_map;

  collection() = default;
  collection(collection&& other) noexcept { *this = std::move(other); }
  collection& operator=(collection&& other) noexcept;
  ~collection() { clear(); }

  [[nodiscard]] std::optional<std::string> find(const std::string& key) const;
  [[nodiscard]] element_list scan(const key_range& keys, size_t limit) const;
  /// Without a value it erases the key. The caller adjusts the size.
  void write(std::string key, std::optional<std::string> value);
  void clear() noexcept;
  /// The key of a list's element. Throws `std::out_of_range`.
  [[nodiscard]] std::string key_at(uint64_t position) const;

  /// `key` is null for a list.
  codec_error save(writer& to, const key_thunks* key) const;
  codec_error load(reader& from);

  collection_header header;
  data::element_reader* source = nullptr; ///< Null outside a replica.
  change_map* changes = nullptr;          ///< Owned, or null. <memory> is slow to compile.
};

/// Throws `unreadable_command` unless the whole element was read.
void require_element(codec_error failed, reader& from);

template <class T>
T decode_element(std::string_view bytes) {
  T value{};
  reader from{bytes};
  require_element(from(value), from);
  return value;
}

template <class T>
std::string encode_element(const T& value) {
  std::string bytes;
  writer{bytes}(value); // Without a sink it can't fail.
  return bytes;
}

/// What maps and lists have in common.
template <class Value>
class basic_collection {
public:
  static_assert(is_storable<Value>(),
                "caucus: this element type can't be stored: use numbers, std::string, standard "
                "containers, or a struct with a define function");
  using stored_value = Value;

  [[nodiscard]] uint64_t size() const noexcept { return elements_.header.size; }
  [[nodiscard]] bool empty() const noexcept { return size() == 0; }
  /// Takes the same short time for any size.
  void clear() noexcept { elements_.clear(); }

protected:
  template <class, auto, class>
  friend struct collection_functions;

  collection elements_;
};

template <class T>
concept is_collection = std::is_base_of_v<basic_collection<typename T::stored_value>, T>;

struct collection_thunks {
  collection& (*in)(void* state);
  const key_thunks* key; ///< Null for a list.
  const value_thunks* value;
};

template <class Actor, auto Member, class Collection>
struct collection_functions {
  /// An empty one follows the header. Through it, layouts and versions include the element's type.
  using page = typename Collection::page_type;

  struct preview {
    using is_visitable = void;
    uint64_t size;
    page first;

    codec_error visit(json_writer& to) const {
      const auto failed = to.named("size", size, true);
      return failed ? failed : to.named("first", first, true);
    }
  };

  static Collection& member(void* state) { return static_cast<Actor*>(state)->*Member; }
  static collection& in(void* state) {
    return static_cast<basic_collection<typename Collection::stored_value>&>(member(state))
      .elements_;
  }
  static codec_error write(writer& to, void* state) {
    const auto failed = in(state).save(to, key());
    return failed ? failed : to(page{});
  }
  static codec_error read(reader& from, void* state) {
    const auto failed = in(state).load(from);
    return failed ? failed : from(uint8_t{}); // The empty page.
  }
  static codec_error write_json(json_writer& to, void* state, std::string_view name,
                                bool is_required) {
    const size_t shown = in(state).source != nullptr ? 20 : 0;
    return to.named(name, preview{member(state).size(), member(state).first(shown)}, is_required);
  }
  static constexpr const key_thunks* key() {
    if constexpr (requires { typename Collection::key_type; })
      return &key_functions<typename Collection::key_type>::thunks;
    else
      return nullptr;
  }

  static constexpr collection_thunks elements{in, key(),
                                              thunks_of<typename Collection::stored_value>};
  static constexpr field_thunks thunks{
    .write = write, .read = read, .write_json = write_json, .collection = &elements};
};

} // namespace caucus::classes
