#pragma once

// What replicated actors store and send for `tell` and `ask`. All of it is in logs or snapshots
// (docs/internals/typed-values.md), so enumerations are append only.

#include "actors/records/record.hpp"
#include "caucus/actor_address.hpp"

#include <map>
#include <vector>

namespace caucus::messaging {

/// Inspects up to two flags and a cause. With only the first flag, the bytes are those of a `bool`.
template <class F>
caf::error inspect_with_cause(F& f, bool& flag, uint64_t& cause, bool* second_flag = nullptr) {
  constexpr unsigned has_cause = 2;
  constexpr unsigned has_second_flag = 4;
  auto all = static_cast<uint8_t>((flag ? 1 : 0) | (cause != 0 ? has_cause : 0)
                                  | (second_flag != nullptr && *second_flag ? has_second_flag : 0));
  if (auto failed = f(all))
    return failed;
  if constexpr (F::is_loading) {
    flag = (all & 1U) != 0;
    cause = 0;
    if (second_flag != nullptr)
      *second_flag = (all & has_second_flag) != 0;
  }
  return (all & has_cause) != 0 ? f(cause) : caf::error{};
}

/// A message with its sender.
struct envelope {
  handlers::addressed_message message{};
  std::string sender_kind{}; ///< Empty: the sender is a group.
  std::string sender_name{};
  /// Only in a delivery: the receiver's program has said that it can't read the message.
  bool is_unreadable = false;
  uint64_t cause = 0; ///< See actors/modules/common/causes.hpp.
  /// Only in a delivery: a plain group undoes the command if its answer can't be sent. Older
  /// entries lack this, and replay as they have run.
  bool needs_fitting_answer = false;
};

template <class F>
caf::error inspect(F& f, envelope& x) {
  auto failed = f(x.message, x.sender_kind, x.sender_name);
  return failed ? failed : inspect_with_cause(f, x.is_unreadable, x.cause, &x.needs_fitting_answer);
}

/// The continuation for a workflow's failed message. Only this one also learns of a message in
/// doubt, by a text that begins with the mark.
inline constexpr char step_refused_message[] = "@step_refused(caucus::refusal)";
inline constexpr char doubt_mark = '\xfe';

inline bool is_step(const envelope& x) { return x.message.on_error.name == step_refused_message; }

/// How operators name a sender or a receiver.
inline std::string actor_path(const std::string& kind, const std::string& name) {
  return kind.empty() ? name : kind + "/" + name;
}

/// A log time that never comes.
inline constexpr int64_t never_ns = INT64_MAX;

template <class... Ts>
std::string encode(const Ts&... values) {
  std::string bytes;
  if (archive_writer{bytes}(values...))
    throw std::runtime_error{"a message between actors can't be written"};
  return bytes;
}

template <class T>
std::optional<T> try_decode(std::string_view bytes) {
  T value{};
  archive_reader from{bytes};
  return from(value) || !from.at_end() ? std::nullopt : std::optional{std::move(value)};
}

/// For bytes that `encode` has written.
template <class T>
T decode(std::string_view bytes) {
  auto value = try_decode<T>(bytes);
  if (!value)
    throw std::runtime_error{"a message between actors doesn't decode"};
  return *std::move(value);
}

/// The first byte of a key in a machine's records. Each module defines its own in `key_spaces`.
enum class key_space : char {};

/// Numbers in keys are big-endian, so that the keys have their order.
inline std::string with_number(std::string key, uint64_t number) {
  for (int shift = 56; shift >= 0; shift -= 8)
    key.push_back(static_cast<char>(number >> shift));
  return key;
}

/// Reads the number that `with_number` has written at this offset.
inline uint64_t number_in_key(std::string_view key, size_t offset) {
  uint64_t number = 0;
  for (const char byte : key.substr(offset, sizeof number))
    number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

template <class... Numbers>
std::string make_key(key_space space, Numbers... numbers) {
  std::string key(1, static_cast<char>(space));
  ((key = with_number(std::move(key), numbers)), ...);
  return key;
}

/// The prefix of one actor's keys in a key space. The actor of a plain group has an empty name.
inline std::string actor_prefix(key_space space, std::string_view actor) {
  auto key = make_key(space);
  records::append_length(key, actor.size());
  return key.append(actor);
}

} // namespace caucus::messaging
