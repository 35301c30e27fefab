#pragma once

#include "caucus/detail/classes/fwd.hpp"
#include "caucus/detail/classes/packed_refusal.hpp"
#include "caucus/detail/json_reader.hpp"
#include "caucus/detail/json_writer.hpp"
#include "caucus/detail/type_names.hpp"

namespace caucus::classes {

struct codec_error {
  const char* what = nullptr; ///< With `unknown_version`, the name of the type.
  uint32_t unknown_version = 0;
  uint32_t newest_version = 0;

  explicit operator bool() const noexcept { return what != nullptr; }
};

std::string to_string(const codec_error& failed);

struct dialect;
using writer = basic_archive_writer<dialect>;
using reader = basic_archive_reader<dialect>;
using json_writer = json_codec::basic_writer<dialect>;
using json_reader = json_codec::basic_reader<dialect>;

// Each of these passes the fields of `object` to the archive.
codec_error visit_fields(writer& to, const definition& type, void* object);
codec_error visit_fields(reader& from, const definition& type, void* object);
codec_error visit_fields(json_writer& to, const definition& type, void* object);
codec_error visit_fields(json_reader& from, const definition& type, void* object);

template <class T>
concept has_define = requires {
  &T::define;
};

/// A type of the library that passes its parts to an archive itself.
template <class T>
concept visits_itself = requires {
  typename T::is_visitable;
};

/// The dialect of the archives for types that have a `define`.
struct dialect {
  using error = codec_error;

  template <class Archive>
  class inspector {
  protected:
    template <class T>
    error visit_record(T& value) {
      if constexpr (visits_itself<T>)
        return value.visit(self());
      else
        return visit_fields(self(), definition_of<T>(), &value);
    }
    error visit_record(refusal& value) {
      if constexpr (requires { Archive::has_field_names; }) {
        const auto failed = self().named("code", value.code, true);
        return failed ? failed : self().named("message", value.message, true);
      } else {
        auto text = Archive::is_loading ? std::string{} : pack(value);
        const auto failed = self()(text);
        if constexpr (Archive::is_loading)
          value = unpack(std::move(text));
        return failed;
      }
    }

  private:
    Archive& self() { return static_cast<Archive&>(*this); }
  };

  template <class T, class Inspector = void>
  static constexpr bool is_record = has_define<T> || visits_itself<T> || std::is_same_v<T, refusal>;
  template <class T>
  static constexpr bool is_handle = false;
  template <class T>
  static constexpr bool is_atom = false;
  /// Results of users' types have no name, so that clients with CAF's names for them are accepted.
  template <class T>
  static constexpr bool has_name = false;

  template <class T>
  static std::string name_of() {
    if constexpr (std::is_enum_v<T>)
      return archive::name_in_log<dialect, std::underlying_type_t<T>>();
    else if constexpr (std::is_same_v<T, refusal>)
      return refusal_type_name;
    else
      return classes::name_of(definition_of<T>());
  }

  static void sort(std::vector<std::string>& texts);
  static error malformed(const char* what) { return {what}; }
  /// `is_storable` has been checked by then.
  template <class T, class Inspector>
  static constexpr bool check_storable() {
    return true;
  }
};

/// Unlike a view, it owns its elements.
template <class T>
concept owning_range = archive::range<T> &&(archive::is_fixed_range<T> || requires(T & x) {
  x.clear();
});

template <class T>
constexpr bool is_storable();

template <template <class...> class Holder, class... Ts>
constexpr bool are_storable(const Holder<Ts...>*) {
  return (is_storable<Ts>() && ...);
}

template <class T>
constexpr bool is_storable() {
  using namespace archive;
  if constexpr (std::is_const_v<T> || !std::is_default_constructible_v<T>)
    return false;
  else if constexpr (dialect::is_record<T>)
    return true;
  else if constexpr (is_optional<T> || is_tuple<T>)
    return are_storable(static_cast<const T*>(nullptr));
  else if constexpr (owning_range<T>)
    return is_storable<element_of<T>>();
  else
    return std::is_arithmetic_v<T> || std::is_enum_v<T> || is_duration<T> || is_time_point<T>;
}

/// What the library does with an argument, a result or a state without knowing its type.
struct value_thunks {
  std::string (*name)();
  bool has_name;
  /// Reads a value unless `from` is null, and writes it unless `to` is null.
  codec_error (*copy)(reader* from, writer* to);
  // `field` is null for a value without a name.
  codec_error (*to_json)(reader* from, json_writer& to, const char* field);
  codec_error (*from_json)(json_reader& from, writer& to, const char* field);
};

template <class T>
struct value_functions {
  static codec_error copy(reader* from, writer* to) {
    T value{};
    const auto failed = from != nullptr ? (*from)(value) : codec_error{};
    return failed || to == nullptr ? failed : (*to)(value);
  }
  static codec_error to_json(reader* from, json_writer& to, const char* field) {
    T value{};
    if (const auto failed = from != nullptr ? (*from)(value) : codec_error{})
      return failed;
    return field != nullptr ? to.named(field, value, true) : to(value);
  }
  static codec_error from_json(json_reader& from, writer& to, const char* field) {
    T value{};
    const auto failed = field != nullptr ? from.named(field, value, true) : from(value);
    return failed ? failed : to(value);
  }

  static constexpr value_thunks thunks{archive::name_in_log<dialect, T>,
                                       archive::has_name<dialect, T>(), copy, to_json, from_json};
};

template <class T>
inline constexpr const value_thunks* thunks_of = &value_functions<T>::thunks;
template <>
inline constexpr const value_thunks* thunks_of<void> = nullptr;

} // namespace caucus::classes
