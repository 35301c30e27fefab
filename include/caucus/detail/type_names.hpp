#pragma once

#include "caucus/detail/basic_archive.hpp"

namespace caucus::archive {

/// The same on every platform and for every CAF.
template <class Dialect, class T>
std::string name_in_log() {
  if constexpr (Dialect::template is_atom<T>)
    return Dialect::template name_of<T>(); // NOLINT(bugprone-branch-clone): before all others.
  else if constexpr (std::is_same_v<T, bool>)
    return "bool";
  else if constexpr (std::is_integral_v<T>)
    return (std::is_signed_v<T> ? "int" : "uint") + std::to_string(8 * sizeof(T));
  else if constexpr (std::is_floating_point_v<T>)
    return "float" + std::to_string(8 * sizeof(T));
  else if constexpr (is_text<T>)
    return "text";
  else if constexpr (is_duration<T>) // Only its count is written.
    return "duration/" + std::to_string(T::period::den) + "*" + std::to_string(T::period::num);
  else if constexpr (is_time_point<T>)
    return "time " + name_in_log<Dialect, typename T::duration>();
  else if constexpr (is_optional<T>)
    return "optional " + name_in_log<Dialect, std::decay_t<decltype(*std::declval<T&>())>>();
  else if constexpr (is_container<T, basic_archive_writer<Dialect>>)
    return "list of " + name_in_log<Dialect, element_of<T>>();
  else if constexpr (is_tuple<T>)
    return std::apply(
      [](const auto&... x) {
        return (name_in_log<Dialect, std::decay_t<decltype(x)>>() + ... + "");
      },
      T{});
  else
    return Dialect::template name_of<T>();
}

/// Whether `name_in_log` compiles: a result needn't have an id on every CAF.
template <class Dialect, class T>
constexpr bool has_name() {
  if constexpr (Dialect::template is_atom<
                  T> || std::is_arithmetic_v<T> || is_text<T> || is_duration<T> || is_time_point<T>)
    return true;
  else if constexpr (is_optional<T>)
    return has_name<Dialect, std::decay_t<decltype(*std::declval<T&>())>>();
  else if constexpr (is_container<T, basic_archive_writer<Dialect>>)
    return has_name<Dialect, element_of<T>>();
  else if constexpr (is_tuple<T>)
    return []<size_t... Is>(std::index_sequence<Is...>) {
      return (has_name<Dialect, std::tuple_element_t<Is, T>>() && ...);
    }
  (std::make_index_sequence<std::tuple_size_v<T>>{});
  else return Dialect::template has_name<T>;
}

} // namespace caucus::archive
