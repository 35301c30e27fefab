#pragma once

#include "caucus/detail/classes/dialect.hpp"

namespace caucus::classes {

// Keys of maps and indexes, as bytes that have the order of their values. No key's bytes are a
// prefix of another's (docs/internals/typed-values.md).

void append_key_number(std::string& to, uint64_t number, size_t bytes);
void append_key_float(std::string& to, double number);
void append_key_text(std::string& to, std::string_view text);
uint64_t take_key_number(std::string_view& from, size_t bytes);
double take_key_float(std::string_view& from);
std::string take_key_text(std::string_view& from);

template <class T>
inline constexpr bool is_time = archive::is_duration<T> || archive::is_time_point<T>;
template <class T>
inline constexpr bool is_whole_number = std::is_integral_v<T> || std::is_enum_v<T>;
template <class T>
inline constexpr bool is_key_part =
  is_whole_number<T> || is_time<T> || archive::is_one_of<T, float, double, std::string>;

template <class... Parts>
struct part_list {
  using tuple = std::tuple<Parts...>;
  static constexpr bool is_key = sizeof...(Parts) != 0 && (is_key_part<Parts> && ...);
};
template <class Key>
struct key_parts : part_list<Key> {};
template <class... Parts>
struct key_parts<std::tuple<Parts...>> : part_list<Parts...> {};
template <class First, class Second>
struct key_parts<std::pair<First, Second>> : part_list<First, Second> {};

template <class Key>
constexpr bool check_key() {
  static_assert(
    key_parts<Key>::is_key,
    "caucus: a key is a number, an enum, a std::string, a time, or a std::tuple of these");
  return key_parts<Key>::is_key;
}

/// Flipping it puts negative numbers first. Whether a `char` has a sign depends on the platform.
template <class T>
inline constexpr uint64_t sign_bit =
  std::is_signed_v<T> && !std::is_same_v<T, char> ? uint64_t{1} << (8 * sizeof(T) - 1) : 0;

template <class T>
void append_key(std::string& to, const T& x) {
  if constexpr (archive::is_tuple<T>)
    std::apply([&](const auto&... parts) { (append_key(to, parts), ...); }, x);
  else if constexpr (archive::is_time_point<T>)
    append_key(to, x.time_since_epoch());
  else if constexpr (archive::is_duration<T>)
    append_key(to, x.count());
  else if constexpr (std::is_enum_v<T>)
    append_key(to, static_cast<std::underlying_type_t<T>>(x));
  else if constexpr (std::is_integral_v<T>)
    append_key_number(to, static_cast<uint64_t>(+x) ^ sign_bit<T>, sizeof x);
  else if constexpr (std::is_floating_point_v<T>)
    append_key_float(to, x);
  else
    append_key_text(to, x);
}

template <class T>
std::string encode_key(const T& key) {
  std::string bytes;
  append_key(bytes, key);
  return bytes;
}

template <class T>
T take_key(std::string_view& from) {
  if constexpr (archive::is_tuple<T>) // Braces are evaluated from left to right.
    return std::apply([&](auto... parts) { return T{take_key<decltype(parts)>(from)...}; }, T{});
  else if constexpr (archive::is_time_point<T>)
    return T{take_key<typename T::duration>(from)};
  else if constexpr (archive::is_duration<T>)
    return T{take_key<typename T::rep>(from)};
  else if constexpr (std::is_enum_v<T>)
    return static_cast<T>(take_key<std::underlying_type_t<T>>(from));
  else if constexpr (std::is_integral_v<T>)
    return static_cast<T>(take_key_number(from, sizeof(T)) ^ sign_bit<T>);
  else if constexpr (std::is_floating_point_v<T>)
    return static_cast<T>(take_key_float(from));
  else
    return take_key_text(from);
}

/// What the library does with a key, or with a part of one, without knowing its type.
struct key_thunks {
  std::string (*name)();
  codec_error (*to_json)(std::string_view key, json_writer& to);
  codec_error (*from_json)(json_reader& from, std::string& appended);
  bool is_text;
};

template <class T>
struct key_functions {
  static codec_error to_json(std::string_view key, json_writer& to) { return to(take_key<T>(key)); }
  static codec_error from_json(json_reader& from, std::string& appended) {
    T key{};
    const auto failed = from(key);
    append_key(appended, key);
    return failed;
  }
  static constexpr key_thunks thunks{archive::name_in_log<dialect, T>, to_json, from_json,
                                     std::is_same_v<T, std::string>};
};

} // namespace caucus::classes
