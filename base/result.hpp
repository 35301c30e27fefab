#pragma once

#include "base/errc.hpp"

#include <optional>
#include <string>
#include <utility>
#include <variant>

namespace caucus {

/// An environment's failure: a code for programs and a sentence for people that names what, where
/// and what to do. Programmer errors are `CAUCUS_ASSERT`'s.
struct error {
  errc code = errc::none;
  std::string what;

  friend bool operator==(const error&, const error&) = default;
};

inline std::string to_string(const error& x) {
  return std::string{to_string(x.code)} + ": " + x.what;
}

/// Either a value or the error that kept us from having one.
template <class T>
class [[nodiscard]] result {
public:
  result(T value) : value_{std::in_place, std::move(value)} {}
  result(error reason) : reason_{std::move(reason)} {}

  [[nodiscard]] bool ok() const noexcept { return value_.has_value(); }
  explicit operator bool() const noexcept { return ok(); }

  T& value() & {
    check_access(ok());
    return *value_;
  }
  const T& value() const& {
    check_access(ok());
    return *value_;
  }
  T&& value() && { return std::move(value()); }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(value()); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  const error& reason() const& {
    check_access(!ok());
    return reason_;
  }
  error&& reason() && {
    check_access(!ok());
    return std::move(reason_);
  }

private:
  static void check_access(bool is_there) {
    if (!is_there)
      throw std::bad_variant_access{};
  }

  // Not a std::variant, which takes twice as long to compile for each of hundreds of types.
  std::optional<T> value_;
  error reason_;
};

template <>
class [[nodiscard]] result<void> {
public:
  result() = default;
  result(error reason) : reason_{std::move(reason)} {}

  [[nodiscard]] bool ok() const noexcept { return !reason_.has_value(); }
  explicit operator bool() const noexcept { return ok(); }
  const error& reason() const& { return *reason_; }
  error&& reason() && { return *std::move(reason_); }

private:
  std::optional<error> reason_;
};

} // namespace caucus
