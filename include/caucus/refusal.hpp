#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

namespace caf {
class error;
} // namespace caf

namespace caucus {

/// A handler's answer that it won't execute a message. It undoes the whole command.
struct refusal {
  std::string code{};         ///< For programs, such as `low_balance`.
  std::string message{};      ///< For people.
  uint16_t status = 422;      ///< For HTTP callers: 400 to 499. Any other number counts as 422.
  std::string former_error{}; ///< Only `refusal_like` sets it.

  [[nodiscard]] uint16_t http_status() const noexcept { return status / 100 == 4 ? status : 422; }
  friend bool operator==(const refusal&, const refusal&) = default;
};

/// The answer of an actor that doesn't exist (`call::exists`).
inline refusal not_found() { return {"not_found", "the actor doesn't exist", 404}; }

/// What a handler returns if it can refuse: a `T`, or a `refusal`.
template <class T = void>
class reply;

/// `return {};` accepts the message.
template <>
class [[nodiscard]] reply<void> {
public:
  reply() = default;
  reply(refusal reason) : reason_{std::move(reason)} {}

  /// Null if the message is accepted.
  [[nodiscard]] const refusal* refused() const noexcept { return reason_ ? &*reason_ : nullptr; }

private:
  std::optional<refusal> reason_;
};

template <class T>
class [[nodiscard]] reply : public reply<void> {
public:
  reply(T value = T{}) : value_(std::move(value)) {}
  template <class U>
  requires(std::is_convertible_v<U, T> && !std::is_arithmetic_v<T>) reply(U value)
    : value_(std::move(value)) {}
  reply(refusal reason) : reply<void>{std::move(reason)} {}

  /// A default value after a refusal.
  [[nodiscard]] const T& value() const noexcept { return value_; }

private:
  T value_{};
};

/// The refusal in the error that a CAF actor has received. Nothing for other errors.
std::optional<refusal> refusal_of(const caf::error& failure);
/// Lets a handler of the form with atoms return a code (`replicated_type::undoing_refusals`).
caf::error to_error(const refusal& reason);

/// For a class that replaces a handler with atoms: a refusal that is stored, and reaches old
/// callers, as the error which that handler has returned.
refusal refusal_like(const caf::error& former, std::string code);

} // namespace caucus
