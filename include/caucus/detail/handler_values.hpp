#pragma once

// Names of messages, and results as bytes.

#include "caucus/compat.hpp"
#include "caucus/detail/archive.hpp"
#include "caucus/detail/type_names.hpp"
#include "caucus/detail/version_scope.hpp"

#include <caf/message.hpp>

#include <stdexcept>

namespace caucus::handlers {

template <class... Ts>
struct list;

// -- names ------------------------------------------------------------------------

template <class T>
std::string name_of_type() {
  return archive::name_in_log<archive::caf_dialect, T>();
}

/// `deposit(int64)`: the first atom, then what comes with it.
template <class... Args>
std::string name_of(list<Args...>*) {
  std::string name;
  size_t position = 0;
  ((name += position == 0   ? ""
            : position == 1 ? "("
                            : ", ",
    name += name_of_type<Args>(), ++position),
   ...);
  return position > 1 ? name + ")" : name;
}

/// Empty: it has none.
template <class Result>
std::string name_of_result() {
  if constexpr (std::is_void_v<Result>)
    return "nothing";
  else if constexpr (archive::has_name<archive::caf_dialect, Result>())
    return name_of_type<Result>();
  else
    return {};
}

/// FNV-1a.
inline uint32_t hash_of(std::string_view text) {
  uint32_t hash = 2166136261u;
  for (const char c : text)
    hash = (hash ^ static_cast<unsigned char>(c)) * 16777619u;
  return hash;
}

/// A sentence of ours instead of CAF's many. What has no `inspect` has one already
/// (`archive::check_storable`).
template <class... Ts>
caf::message make_known_message(Ts&&... values) {
  static_assert(!spelling::wants_ids || (spelling::is_sendable<std::decay_t<Ts>> && ...)
                  || !(archive::looks_storable<std::decay_t<Ts>, archive_reader> && ...),
                "caucus: CAF can't send a value of this type: add the type with CAF_ADD_TYPE_ID");
  if constexpr ((spelling::is_sendable<std::decay_t<Ts>> && ...))
    return caf::make_message(std::forward<Ts>(values)...);
  else
    return {};
}

// -- messages to actors outside ---------------------------------------------------

using message_reader = caf::error (*)(std::string_view arguments, caf::message& made);

/// Remembers how a message of this name is made of its bytes, which an earlier start may have
/// written. False: another type of message has the same name.
bool register_outgoing(const std::string& name, message_reader read);
/// Null: this program sends no such message.
message_reader find_outgoing(const std::string& name);

template <class... Args>
caf::error read_message(std::string_view arguments, caf::message& made) {
  std::tuple<Args...> values;
  archive_reader from{arguments};
  if (auto failed = from(values))
    return failed;
  if (!from.at_end())
    return archive_reader::malformed("there are extra bytes after a message's arguments");
  made = std::apply([](auto&... each) { return make_known_message(std::move(each)...); }, values);
  return {};
}

/// Registers a type of message before `main`, if the program sends it anywhere.
template <class... Args>
struct outgoing {
  static inline const bool is_known =
    register_outgoing(name_of(static_cast<list<Args...>*>(nullptr)), read_message<Args...>);
};

template <class... Args>
struct sent_message {
  static std::string describe(type_versions& types) {
    archive_writer::list_types<std::tuple<Args...>>(types);
    return name_of(static_cast<list<Args...>*>(nullptr));
  }
  static inline const bool is_registered = register_sent(describe);
};

/// Does nothing at run time, but has the message registered before `main`.
template <class... Args>
void note_sent() {
  [[maybe_unused]] const bool* const used = &sent_message<Args...>::is_registered;
}

// -- results ----------------------------------------------------------------------
//
//     0 value                                     what the handler returned
//     1 code category texts                       its error
//     1 code category texts text status           its refusal, with the user's code

/// Whether `lowered`, which was written within the limits, is read as other values.
template <class... Value>
bool loses_fields(const type_versions* limits, std::string_view lowered, const Value&... value) {
  if constexpr (sizeof...(Value) != 0 && (std::is_default_constructible_v<Value> && ...)) {
    std::string whole;
    std::string kept;
    const auto copy = [&](auto&&... read) {
      return !archive_reader{lowered}(read...) && !archive_writer{kept}(read...);
    };
    return limits != nullptr && !limits->empty() && !archive_writer{whole}(value...)
           && whole != lowered && copy(Value{}...) && kept != whole;
  }
  return false;
}

template <class... Value>
void write_value_within(const type_versions* limits, std::string& to, const Value&... value) {
  to.push_back(0);
  const auto first = to.size();
  if (auto failed = archive_writer{to, nullptr, limits}(value...))
    throw std::runtime_error{"its result can't be written"};
  if (loses_fields(limits, std::string_view{to}.substr(first), value...))
    has_lost_result = true;
}

template <class... Value>
void write_value(std::string& to, const Value&... value) {
  write_value_within(nullptr, to, value...);
}

/// What an error says beside its code goes as text.
void write_error(const caf::error& what, std::string& to);
caf::error read_error(archive_reader& from, caf::error& what);

template <class Promised, class Returned>
void write_returned(Returned&& got, const type_versions* limits, std::string& to) {
  if constexpr (std::is_same_v<std::decay_t<Returned>, caf::result<Promised>>) {
    spelling::take(
      got, [&](const auto&... value) { write_value_within(limits, to, value...); },
      [&](const caf::error& what) { write_error(what, to); });
  } else {
    write_value_within(limits, to, got);
  }
}

template <class Result>
caf::error read_result(std::string_view bytes, caf::message& response) {
  archive_reader from{bytes};
  uint8_t is_error = 0;
  if (auto failed = from(is_error))
    return failed;
  if (is_error != 0) {
    caf::error what;
    if (auto failed = read_error(from, what))
      return failed;
    response = caf::make_message(std::move(what));
    return {};
  }
  if constexpr (std::is_void_v<Result>) {
    response = caf::make_message();
  } else {
    Result value{};
    if (auto failed = from(value))
      return failed;
    response = make_known_message(std::move(value));
  }
  return from.at_end() ? caf::error{}
                       : archive_reader::malformed("there are extra bytes after a result");
}

} // namespace caucus::handlers
