#pragma once

// What an archive knows of types, at compile time.

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace caucus::spelling {

// compat.hpp specializes these for CAF's types.
template <class T>
inline constexpr bool is_optional = false;
template <class T>
inline constexpr bool is_note = false;

} // namespace caucus::spelling

namespace caucus::archive {

template <class T, template <class...> class Template>
inline constexpr bool is_made_by = false;
template <template <class...> class Template, class... Ts>
inline constexpr bool is_made_by<Template<Ts...>, Template> = true;

template <class T>
inline constexpr bool is_duration = false;
template <class Rep, class Period>
inline constexpr bool is_duration<std::chrono::duration<Rep, Period>> = true;

template <class T>
inline constexpr bool is_time_point = is_made_by<T, std::chrono::time_point>;
template <class T>
inline constexpr bool is_optional = is_made_by<T, std::optional> || spelling::is_optional<T>;
template <class T>
inline constexpr bool is_tuple = is_made_by<T, std::tuple> || is_made_by<T, std::pair>;

template <class T, class... Others>
inline constexpr bool is_one_of = std::disjunction_v<std::is_same<T, Others>...>;

/// `char` counts as signed on every platform.
template <class T>
inline constexpr const char* family_of_number = std::is_same_v<T, bool>       ? "bool"
                                                : std::is_floating_point_v<T> ? "float"
                                                : (std::is_signed_v<T> || std::is_same_v<T, char>)
                                                  ? "int"
                                                  : "uint";

/// Bytes that follow each other in memory, copied as a whole.
template <class T>
inline constexpr bool is_text =
  is_one_of<T, std::string, std::vector<char>, std::vector<unsigned char>>;

template <class T>
concept range = requires(const T& x) {
  x.begin();
  x.end();
  x.size();
  typename T::value_type;
};
template <class T>
inline constexpr bool is_fixed_range = false;
template <class T, size_t Size>
inline constexpr bool is_fixed_range<std::array<T, Size>> = true;
template <class T>
concept has_hasher = requires {
  typename T::hasher;
};
template <class T>
inline constexpr bool is_unordered =
  std::conjunction_v<std::bool_constant<range<T>>, std::bool_constant<has_hasher<T>>>;

/// What of a container can be filled before it is inserted: a map's elements have const keys.
template <class T>
struct element {
  using type = typename T::value_type;
};
template <class T>
concept has_mapped_type = requires {
  typename T::mapped_type;
};
template <has_mapped_type T>
struct element<T> {
  using type = std::pair<typename T::key_type, typename T::mapped_type>;
};
template <class T>
using element_of = typename element<T>::type;

template <class T, class Inspector>
concept inspectable = Inspector::dialect::template is_record<T, Inspector>;

/// What has an `inspect` is what that says, whatever else it looks like.
template <class T, class Inspector>
inline constexpr bool is_container =
  std::conjunction_v<std::bool_constant<range<T>>, std::bool_constant<!inspectable<T, Inspector>>>;

/// Says nothing but its type, as an atom does.
template <class T, class Inspector>
inline constexpr bool is_empty_value =
  std::is_empty_v<T> && !spelling::is_note<T> && !range<T> && !inspectable<T, Inspector>;

/// Isn't refused for what it is itself; what it holds may be.
template <class T, class Inspector>
inline constexpr bool looks_storable =
  std::disjunction_v<std::is_arithmetic<T>, std::is_enum<T>, std::bool_constant<is_optional<T>>,
                     std::bool_constant<is_tuple<T>>, std::bool_constant<range<T>>,
                     std::bool_constant<is_duration<T>>, std::bool_constant<is_time_point<T>>,
                     std::bool_constant<inspectable<T, Inspector>>>;

} // namespace caucus::archive
