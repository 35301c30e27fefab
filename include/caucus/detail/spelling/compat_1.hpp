#pragma once

// compat.hpp's words as CAF 0.18 and 1.x spell them.

#include "base/errc.hpp"

#include <caf/error.hpp>
#include <caf/init_global_meta_objects.hpp>
#include <caf/is_error_code_enum.hpp>
#include <caf/message.hpp>
#include <caf/result.hpp>
#include <caf/sec.hpp>
#include <caf/type_id.hpp>
#include <caf/typed_actor.hpp>

#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

// Here, before anything can ask for it: CAF takes the first answer.
CAF_ERROR_CODE_ENUM(caucus::errc)

namespace caucus::spelling {

using content = caf::message;

template <class Signature>
struct of {
  using type = Signature;
};

template <class Signature>
struct read;
template <class Result, class... Args>
struct read<caf::result<Result>(Args...)> {
  using type = signature<Result, Args...>;
};

template <class T, class OnValue, class OnError>
void take(const caf::result<T>& x, OnValue&& on_value, OnError&& on_error) {
  const auto& data = x.get_data(); // CAF's own variant, later the standard one.
  const auto* value = get_if<caf::message>(&data);
  const auto* failed = get_if<caf::error>(&data);
  if (failed != nullptr && *failed)
    on_error(*failed);
  else if (failed == nullptr && value == nullptr)
    throw std::logic_error{
      "a replicated handler must return its answer itself: it can't delegate or answer later"};
  else if constexpr (std::is_void_v<T>)
    on_value(); // Also for an error that is none: what a check returns that found nothing.
  else if (value == nullptr)
    throw std::logic_error{"a replicated handler returned neither a value nor an error"};
  else
    on_value(value->template get_as<T>(0));
}

template <class T>
std::string name_of_id() {
  return {caf::type_name<T>::value.data(), caf::type_name<T>::value.size()};
}

template <class T>
inline constexpr bool is_atom = std::is_empty_v<T>&& requires {
  caf::type_name<T>::value;
};

template <class Atom>
std::string text_of_atom() {
  if constexpr (requires { std::string{to_string(Atom{})}; }) {
    return to_string(Atom{});
  } else {
    const auto name = name_of_id<Atom>();
    const auto scope = name.rfind(':');
    return scope == std::string::npos ? name : name.substr(scope + 1);
  }
}

template <class T>
inline constexpr bool is_sendable = caf::detail::is_complete<caf::type_id<T>>;
inline constexpr bool wants_ids = true;

template <bool IsSaving, class T>
caf::error run_note(T&) {
  return {};
}

/// Hands CAF's own inspectors one field after the other, as archives take them.
template <class F>
class field_by_field {
public:
  using result_type = caf::error;
  static constexpr bool reads_state = !F::is_loading;
  static constexpr bool writes_state = F::is_loading;
  static constexpr bool is_loading = F::is_loading;

  explicit field_by_field(F& to) : to_{to} {}

  template <class... Ts>
  caf::error operator()(Ts&&... fields) {
    const bool done = ((to_.begin_field("") && inspect_one(fields) && to_.end_field()) && ...);
    return done ? caf::error{} : caf::make_error(caf::sec::runtime_error);
  }

private:
  template <class T>
  bool inspect_one(T& field) {
    if constexpr (std::is_enum_v<T>) {
      auto number = static_cast<std::underlying_type_t<T>>(field);
      const bool went_well = to_.apply(number);
      if constexpr (F::is_loading)
        field = static_cast<T>(number);
      return went_well;
    } else {
      return to_.apply(field);
    }
  }

  F& to_;
};

template <class F>
concept archive = requires {
  typename F::result_type;
  F::writes_state;
};

template <class F>
struct result_of_inspector : std::type_identity<bool> {};
template <archive F>
struct result_of_inspector<F> : std::type_identity<typename F::result_type> {};

template <class F>
using inspect_result = typename result_of_inspector<F>::type;
template <class F>
inline constexpr bool is_saving = !F::is_loading;

template <class F, class Walk>
auto object(F& f, const char* name, Walk&& walk) {
  if constexpr (archive<F>) {
    return walk(f);
  } else {
    field_by_field<F> fields{f};
    return f.begin_object(caf::invalid_type_id, name) && !walk(fields) && f.end_object();
  }
}

template <class F, class... Ts>
auto each(F& f, Ts&&... fields) {
  return object(f, "", [&](auto& to) { return to(fields...); });
}

template <class F, class Done, class... Ts>
auto each_then(F& f, Done&& done, Ts&&... fields) {
  auto status = each(f, fields...);
  if constexpr (requires { requires F::is_loading; })
    done();
  return status;
}

/// Once for all systems of a process, and before there is one.
template <class... Blocks, class Config>
void register_messages(Config&) {
  static const bool is_done = (caf::init_global_meta_objects<Blocks>(), ..., true);
  static_cast<void>(is_done);
}

/// A module of CAF's, with its messages.
template <class Module, class Config>
void load(Config& config) {
  static const bool is_done = (Module::init_global_meta_objects(), true);
  static_cast<void>(is_done);
  config.template load<Module>();
}

/// Of CAF's scheduler.
template <class Config>
void set_policy(Config& config, const char* name) {
  config.set("caf.scheduler.policy", name);
}
template <class Config>
void set_threads(Config& config, size_t threads) {
  config.set("caf.scheduler.max-threads", threads);
}

template <class System>
std::string render(const System&, const caf::error& why) {
  return to_string(why);
}

// -- what an `inspect` of CAF 1.x asks an archive for ---------------------------------

/// `f.field("name", x.name)`. Archives have each field, so nothing falls back.
template <class T, class Holds>
struct field_of {
  std::string_view name;
  T& value;
  Holds holds;

  template <class Predicate>
  field_of<T, Predicate> invariant(Predicate predicate) const {
    return {name, value, std::move(predicate)};
  }
  template <class U>
  field_of fallback(U&&) const {
    return *this;
  }
  template <class Archive>
  caf::error walk(Archive& f) {
    auto failed = inspect_field(f, name, value);
    return failed || holds(value) ? failed : caf::make_error(caf::sec::invalid_argument);
  }
};

/// `f.field("name", get, set)`.
template <class Get, class Set>
struct property_of {
  std::string_view name;
  Get get;
  Set set;

  template <class Archive>
  caf::error walk(Archive& f) {
    std::decay_t<decltype(get())> value{};
    if constexpr (Archive::writes_state) {
      if (auto failed = inspect_field(f, name, value))
        return failed;
      if constexpr (std::is_same_v<decltype(set(std::move(value))), bool>)
        return set(std::move(value)) ? caf::error{} : caf::make_error(caf::sec::invalid_argument);
      else
        return set(std::move(value)), caf::error{};
    } else {
      value = get();
      return inspect_field(f, name, value);
    }
  }
};

/// `f.object(x)`.
template <class Archive, class Then>
struct object_of {
  Archive& archive;
  Then then; ///< When all fields are through.

  object_of pretty_name(std::string_view) const { return *this; }
  template <class F>
  auto on_load(F done) const {
    if constexpr (Archive::writes_state)
      return object_of<Archive, F>{archive, std::move(done)};
    else
      return *this;
  }
  template <class F>
  auto on_save(F done) const {
    if constexpr (Archive::reads_state)
      return object_of<Archive, F>{archive, std::move(done)};
    else
      return *this;
  }
  template <class... Fields>
  bool fields(Fields... all) {
    caf::error failed;
    static_cast<void>((... || static_cast<bool>(failed = all.walk(archive))));
    return archive.keep(std::move(failed)) && then();
  }
};

template <class Archive>
class inspector {
public:
  static constexpr bool has_human_readable_format() noexcept { return false; }

  template <class T>
  auto object(T&) {
    const auto nothing = [] { return true; };
    return object_of<Archive, decltype(nothing)>{static_cast<Archive&>(*this), nothing};
  }
  template <class T>
  static auto field(std::string_view name, T& value) {
    const auto always = [](const T&) { return true; };
    return field_of<T, decltype(always)>{name, value, always};
  }
  template <class Get, class Set>
  static property_of<Get, Set> field(std::string_view name, Get get, Set set) {
    return {name, std::move(get), std::move(set)};
  }
  template <class T>
  bool apply(T& value) {
    return keep(static_cast<Archive&>(*this)(value));
  }
  /// Such an `inspect` says only whether it went well.
  bool keep(caf::error failed) {
    failed_ = std::move(failed);
    return !failed_;
  }

protected:
  caf::error result_of(bool went_well) {
    if (went_well)
      return {};
    return failed_ ? std::move(failed_) : caf::make_error(caf::sec::invalid_argument);
  }
  static caf::error result_of(caf::error inspected) { return inspected; }

private:
  caf::error failed_;
};

} // namespace caucus::spelling
