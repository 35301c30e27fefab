#pragma once

#include "caucus/detail/classes/caf_request.hpp"
#include "caucus/detail/sent_rows.hpp"

namespace caucus::handlers {

template <class T>
concept is_interface = requires {
  typename T::signatures;
};

/// What callers hold of an actor with this typed interface, or of this class.
template <class T>
using handle_of = std::conditional_t<is_interface<T>, T, actor_ref<T>>;

template <class T>
handle_of<T> to_handle(caf::strong_actor_ptr&& actor) {
  if constexpr (is_interface<T>)
    return caf::actor_cast<T>(std::move(actor));
  else
    return actor_ref<T>{actor.get()};
}

template <class Actor>
const handler_table& table_of() {
  return classes::table_of(classes::definition_of<Actor>());
}

template <class Actor>
const std::string& kind_name() {
  return classes::name_of(classes::definition_of<Actor>());
}

template <class T>
std::span<const handler_row> rows_of() {
  if constexpr (is_interface<T>)
    return rows_of_sent(static_cast<signatures_of<T, list>*>(nullptr));
  else
    return table_of<T>().rows;
}

} // namespace caucus::handlers

namespace caucus {

/// What a CAF actor monitors to hear that a group has stopped.
template <class Actor>
caf::actor_addr actor_addr_of(const actor_ref<Actor>& actor) {
  return actor.pointer().get()->address();
}

} // namespace caucus
