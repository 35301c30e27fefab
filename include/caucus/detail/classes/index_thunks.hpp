#pragma once

#include "caucus/detail/classes/members.hpp"
#include "caucus/detail/classes/ordered_key.hpp"

namespace caucus::classes {

struct index_thunks {
  void (*add_keys)(const void* state, std::vector<std::string>& keys);
  const key_thunks* const* parts;
  size_t part_count;
  const char* member; ///< Its `member_key`.
};

template <class T>
concept holds_keys = !is_key_part<T> && (archive::is_optional<T> || owning_range<T>);

template <class T>
struct held_key : std::type_identity<T> {};
template <holds_keys T>
struct held_key<T> : std::type_identity<typename T::value_type> {};

template <class Actor, auto Member>
using index_result = std::decay_t<std::invoke_result_t<decltype(Member), const Actor&>>;
template <class Actor, auto Member>
using index_key = typename held_key<index_result<Actor, Member>>::type;

template <class Actor, auto Member>
constexpr bool check_index() {
  constexpr bool is_readable =
    std::is_member_pointer_v<
      decltype(Member)> && std::is_invocable_v<decltype(Member), const Actor&>;
  static_assert(is_readable, "caucus: an index is a data member of this class, or a const member "
                             "function without parameters");
  if constexpr (is_readable)
    return check_key<index_key<Actor, Member>>();
  else
    return false;
}

template <class Actor, auto Member,
          class Parts = typename key_parts<index_key<Actor, Member>>::tuple>
struct index_functions;

template <class Actor, auto Member, class... Parts>
struct index_functions<Actor, Member, std::tuple<Parts...>> {
  using result = index_result<Actor, Member>;

  static void add_all(const result& found, std::vector<std::string>& keys) {
    if constexpr (!holds_keys<result>) {
      keys.push_back(encode_key(found));
    } else if constexpr (archive::is_optional<result>) {
      if (found)
        keys.push_back(encode_key(*found));
    } else {
      for (const auto& key : found)
        keys.push_back(encode_key(key));
    }
  }
  static void add_keys(const void* state, std::vector<std::string>& keys) {
    if constexpr (std::is_member_object_pointer_v<decltype(Member)>)
      add_all(static_cast<const Actor*>(state)->*Member, keys);
    else
      add_all((static_cast<const Actor*>(state)->*Member)(), keys);
  }
  static constexpr const key_thunks* parts[] = {&key_functions<Parts>::thunks...};
  static constexpr index_thunks thunks{add_keys, parts, sizeof...(Parts), &member_key<Member>};
};

} // namespace caucus::classes
