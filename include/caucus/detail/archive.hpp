#pragma once

// The archives for types that have an `inspect`.

#include "caucus/compat.hpp"
#include "caucus/detail/basic_archive.hpp"
#include "caucus/detail/json_reader.hpp"
#include "caucus/detail/json_writer.hpp"
#include "caucus/detail/version_scope.hpp"

#include <caf/error.hpp>
#include <caf/sec.hpp>

namespace caucus {
namespace archive {

template <class T>
inline constexpr bool is_actor_handle = std::disjunction_v<
  std::bool_constant<is_one_of<T, caf::actor, caf::actor_addr, caf::strong_actor_ptr>>,
  std::bool_constant<is_made_by<T, caf::typed_actor>>>;

template <class T, class Inspector>
concept has_inspect = requires(Inspector& f, T& x) {
  inspect(f, x);
};

template <class T>
concept has_type_name = requires {
  caf::type_name<T>::value;
};

struct caf_dialect {
  using error = caf::error;

  template <class Archive>
  class inspector : public spelling::inspector<Archive> {
  protected:
    template <class T>
    error visit_record(T& x) {
      return this->result_of(inspect(static_cast<Archive&>(*this), x));
    }
  };

  template <class T, class Inspector>
  static constexpr bool is_record = has_inspect<T, Inspector>;
  template <class T>
  static constexpr bool is_handle = is_actor_handle<T>;
  template <class T>
  static constexpr bool is_atom = spelling::is_atom<T>;
  template <class T>
  static constexpr bool has_name = is_atom<T> || has_type_name<T>;

  template <class T>
  static std::string name_of() {
    static_assert(has_name<T>,
                  "caucus: this type has no name for the log: add it with CAF_ADD_TYPE_ID");
    if constexpr (is_atom<T>)
      return spelling::text_of_atom<T>();
    else
      return spelling::name_of_id<T>();
  }

  template <bool IsSaving, class T>
  static error run_note(T& x) {
    return spelling::run_note<IsSaving>(x);
  }

  static void sort(std::vector<std::string>& texts) { std::sort(texts.begin(), texts.end()); }

  static error malformed(const char* what) {
    return caf::make_error(caf::sec::invalid_argument, std::string{"caucus: "} + what);
  }

  /// One sentence for each reason why a type can't be in a state, a command or a reply.
  template <class T, class Inspector>
  static constexpr bool check_storable() {
    constexpr bool is_inspectable = inspectable<T, Inspector>;
    static_assert(!is_actor_handle<T>,
                  "caucus: an actor's handle means nothing after a restart; store what finds the "
                  "actor again, such as its node and a name");
    static_assert(!std::is_pointer_v<T>,
                  "caucus: a pointer means nothing on another machine; store what it points to");
    static_assert(is_actor_handle<T> || std::is_pointer_v<T> || is_inspectable,
                  "caucus: this type has no inspect(f, x), so its value can't be stored");
    return is_inspectable && !is_actor_handle<T> && !std::is_pointer_v<T>;
  }
};

} // namespace archive

using archive_sink = basic_archive_sink<archive::caf_dialect>;
using archive_source = basic_archive_source<archive::caf_dialect>;
using archive_writer = basic_archive_writer<archive::caf_dialect>;
using archive_reader = basic_archive_reader<archive::caf_dialect>;

namespace json_codec {
using writer = basic_writer<archive::caf_dialect>;
using reader = basic_reader<archive::caf_dialect>;
} // namespace json_codec

/// Reads a `T`, and writes it again as `how` says.
template <class T>
caf::error convert_value(std::string_view bytes, conversion& how) {
  T value{};
  archive_reader from{bytes, how.found};
  if (auto failed = from(value))
    return failed;
  if (!from.at_end())
    return archive_reader::malformed("there are extra bytes after a value");
  return archive_writer{how.bytes, nullptr, &how.limits}(value);
}

} // namespace caucus
