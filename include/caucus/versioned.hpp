#pragma once

// Fields that come and go while old data stay readable:
//
//     template <class F> auto inspect(F& f, account& x) {
//       return caucus::versioned<3>(f, "account", caucus::field("balance", x.balance),
//                                   caucus::since<2>("owner", x.owner),
//                                   caucus::removed<1, 3, int32_t>([&](int32_t cents) { … }));
//     }
//
// Each version that ever wrote data keeps its number. Works with archives (archive.hpp) and with
// CAF's own inspectors, of every CAF. Until a group has switched to a new program, the type is
// written in the version that the old program knows. So its name has to be unique, and to stay.

#include "caucus/compat.hpp"

#include <caf/error.hpp>
#include <caf/sec.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <type_traits>

namespace caucus {

namespace versions {

/// A field that versions from `First` on have.
template <uint32_t First, class T>
struct present {
  T& value;
  const char* name = nullptr;

  template <class F>
  caf::error by_name(F& f) {
    return f.named(name != nullptr ? name : "", value, First == 1);
  }
  template <class F>
  caf::error describe_layout(F& f) {
    return spelling::describe_field(f, name != nullptr ? name : "", value, First);
  }

  static constexpr bool can_save(uint32_t) { return true; }
  template <class F>
  caf::error save(F& f, uint32_t version) {
    return version >= First ? f(value) : caf::error{};
  }
  template <class F>
  caf::error load(F& f, uint32_t version) {
    return version >= First ? f(value) : caf::error{}; // Else it keeps what it began with.
  }
};

/// A field that versions from `First` up to but without `End` had.
template <uint32_t First, uint32_t End, class T, class Take, class Give = std::nullptr_t>
struct gone {
  Take take;
  Give give{};

  template <class F>
  caf::error by_name(F&) {
    return {};
  }
  template <class F>
  caf::error describe_layout(F& f) {
    T old{};
    return spelling::describe_field(f, "", old, First, End);
  }

  /// A made-up value would destroy the data that `take` has converted.
  static constexpr bool can_save(uint32_t version) {
    return version < First || version >= End || !std::is_null_pointer_v<Give>;
  }
  template <class F>
  caf::error save([[maybe_unused]] F& f, [[maybe_unused]] uint32_t version) {
    if constexpr (!std::is_null_pointer_v<Give>) {
      if (version >= First && version < End) {
        T old = give();
        return f(old);
      }
    }
    return {};
  }
  template <class F>
  caf::error load(F& f, uint32_t version) {
    if (version < First || version >= End)
      return {};
    T old{};
    auto failed = f(old);
    if (!failed)
      take(std::move(old));
    return failed;
  }
};

template <class F, uint32_t First, class T>
void show(F& f, present<First, T>& x) {
  f(x.value);
}
template <class F, uint32_t First, uint32_t End, class T, class Take, class Give>
void show(F&, gone<First, End, T, Take, Give>&) {}

// A field of the program's own making may have only `save(f)`, for the newest version.
template <class Field>
constexpr bool can_save([[maybe_unused]] uint32_t version) {
  if constexpr (requires { Field::can_save(version); })
    return Field::can_save(version);
  else
    return false;
}
template <class F, class Field>
caf::error save(F& f, Field& x, [[maybe_unused]] uint32_t version) {
  if constexpr (requires { Field::can_save(version); })
    return x.save(f, version);
  else
    return x.save(f);
}

template <class Field, class F>
concept knows_its_versions = requires(Field& x, F& f) {
  x.describe_layout(f);
};

/// With a field of the program's own making, only the newest version can be described.
template <uint32_t Version, class F, class... Fields>
[[gnu::cold]] caf::error describe_layout(F& f, const char* name, Fields&... fields) {
  [[maybe_unused]] const auto describe = [&f]<class Field>(Field& x) {
    if constexpr (knows_its_versions<Field, F>)
      return x.describe_layout(f);
    else
      return versions::save(f, x, Version);
  };
  f.layout()->begin_versioned(name, (knows_its_versions<Fields, F> && ...) ? 1 : Version, Version);
  caf::error failed;
  static_cast<void>((... || static_cast<bool>(failed = describe(fields))));
  f.layout()->end();
  return failed;
}

/// `FollowsGroup`: the group's version decides which version of the type is written.
template <uint32_t Version, bool FollowsGroup, class F, class... Fields>
spelling::inspect_result<F> walk(F& f, const char* name, Fields&... fields) {
  if constexpr (std::is_void_v<spelling::inspect_result<F>>) {
    (show(f, fields), ...);
  } else if constexpr (spelling::wants_field_names<F>) { // JSON has no version.
    caf::error failed;
    static_cast<void>((... || static_cast<bool>(failed = fields.by_name(f))));
    return failed;
  } else if constexpr (spelling::is_saving<F>) {
    if constexpr (spelling::describes_layouts<F>)
      if (f.layout() != nullptr)
        return versions::describe_layout<Version>(f, name, fields...);
    auto version = Version;
    if constexpr (FollowsGroup && requires { f.version_limit(name, version); }) {
      if (const auto limit = f.version_limit(name, Version); (can_save<Fields>(limit) && ...))
        version = limit;
      f.on_version(name, version);
    }
    caf::error failed = f(version);
    static_cast<void>((static_cast<bool>(failed) || ...
                       || static_cast<bool>(failed = versions::save(f, fields, version))));
    return failed;
  } else {
    uint32_t version = 0;
    if (caf::error failed = f(version))
      return failed;
    if constexpr (FollowsGroup && requires { f.on_version(name, version); })
      f.on_version(name, version);
    if (version == 0 || version > Version)
      return caf::make_error(caf::sec::invalid_argument,
                             std::string{"caucus: "} + name + " of version "
                               + std::to_string(version) + ", and this program knows up to "
                               + std::to_string(Version));
    caf::error failed;
    static_cast<void>((... || static_cast<bool>(failed = fields.load(f, version))));
    return failed;
  }
}

template <uint32_t Version, bool FollowsGroup, class F, class... Fields>
auto inspect_fields(F& f, const char* name, Fields&... fields) {
  static_assert(Version > 0, "caucus: versions are counted from 1");
  return spelling::object(
    f, name, [&](auto& to) { return walk<Version, FollowsGroup>(to, name, fields...); });
}

} // namespace versions

/// A field that the first version had, and every one since. Its name is used in JSON, not in the
/// log.
template <class T>
versions::present<1, T> field(const char* name, T& value) {
  return {value, name};
}
/// A field that came with this version; of older data it keeps the value that it was made with.
template <uint32_t First, class T>
versions::present<First, T> since(const char* name, T& value) {
  return {value, name};
}
/// A field of type `T` that versions [First, End) had: of such data `take` gets its value.
template <uint32_t First, uint32_t End, class T, class Take>
versions::gone<First, End, T, Take> removed(Take take) {
  static_assert(First < End, "caucus: removed<First, End, T>: the first version without it is End");
  return {std::move(take)};
}
/// The same for a rolling upgrade: `give()` returns the field's value for as long as older programs
/// read the type. Without it, this program can't write those versions.
template <uint32_t First, uint32_t End, class T, class Take, class Give>
versions::gone<First, End, T, Take, Give> removed(Take take, Give give) {
  static_assert(First < End, "caucus: removed<First, End, T>: the first version without it is End");
  return {std::move(take), std::move(give)};
}

/// Inspects the fields of an object as of `Version`, the newest that this program knows. Data of a
/// newer one are refused.
template <uint32_t Version, class F, class... Fields>
auto versioned(F& f, const char* name, Fields... fields) {
  return versions::inspect_fields<Version, true>(f, name, fields...);
}

/// The same for a type that decides by itself when its new version begins: unless `is_in_force`, it
/// writes the version before, without `new_fields`. It reads both.
template <uint32_t Version, class F, class... Old, class... New>
auto versioned_when(F& f, const char* name, bool is_in_force, std::tuple<Old...> old_fields,
                    New... new_fields) {
  return std::apply(
    [&](Old... each) {
      if constexpr (spelling::is_saving<F>)
        if (!is_in_force)
          return versions::inspect_fields<Version - 1, false>(f, name, each...);
      return versions::inspect_fields<Version, false>(f, name, each..., new_fields...);
    },
    old_fields);
}

} // namespace caucus
