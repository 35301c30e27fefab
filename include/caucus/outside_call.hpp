#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

namespace caucus {

template <class T, class Derived>
class fields;

/// Where a request goes, below its destination's address (docs/reference/outside-calls.md).
class url {
public:
  /// Each `{}` in the literal is replaced by the next value, percent-encoded.
  template <size_t Size, class... Values>
  url(const char (&pattern)[Size], const Values&... values) {
    fill(pattern, {to_text(values)...});
  }
  template <class Text>
  requires(std::is_class_v<Text>&& std::is_convertible_v<Text, std::string_view>)
    url(const Text& /*text*/) {
    static_assert(sizeof(Text) == 0,
                  "caucus: a path is a literal followed by its values, such as {\"/orders/{}\", "
                  "id}; a user's whole URL needs caucus::url::absolute");
  }

  /// A whole URL, such as a user's webhook. Only a destination for public addresses takes it.
  static url absolute(std::string text);

private:
  friend struct request_builder;

  url() = default;
  void fill(std::string_view pattern, std::initializer_list<std::string> values);

  template <class Value>
  static std::string to_text(const Value& value) {
    if constexpr (std::is_integral_v<Value>)
      return std::to_string(value);
    else
      return std::string{value};
  }

  std::string text_;
  std::string mistake_;
  bool is_absolute_ = false;
};

/// A request's body that is sent as it is, and not as JSON.
struct raw_body {
  std::string content_type;
  std::string bytes;
};

/// Why an outside call has ended without a result.
struct call_failure {
  /// The service may have executed the request. Otherwise it has refused it, or never got it.
  bool is_unknown = false;
  uint16_t status = 0;   ///< Of the last attempt; 0 if that got no answer.
  std::string message{}; ///< For people.
  std::string body{};    ///< The first 1,024 bytes of the last answer.

  static void define(fields<call_failure, void>& type);
};

} // namespace caucus
