#pragma once

#include "base/base64.hpp"

#include <cstdint>
#include <utility>

namespace kv {

/// Writes JSON by protobuf's JSON mapping: fields that are 0, false or empty are omitted, 64-bit
/// numbers are strings, and bytes are base64. Nothing is escaped, so names and strings must not
/// need it. For the elements of a list, pass an empty name.
class json_writer {
public:
  void begin(std::string_view name = {}, char bracket = '{') {
    begin_value(name);
    text_ += bracket;
    is_first_ = true;
  }
  void end(char bracket = '}') {
    text_ += bracket;
    is_first_ = false;
  }

  void number(std::string_view name, int64_t value) {
    unsigned_number(name, static_cast<uint64_t>(value), value < 0);
  }
  void id(std::string_view name, uint64_t value) { unsigned_number(name, value, false); }
  void flag(std::string_view name, bool value) {
    if (value)
      literal(name, "true");
  }
  void bytes(std::string_view name, std::string_view value) {
    if (!value.empty())
      bytes_even_if_empty(name, value);
  }
  /// For the elements of a list, which must not be omitted.
  void bytes_even_if_empty(std::string_view name, std::string_view value) {
    begin_value(name);
    text_ += '"';
    caucus::append_base64(text_, value);
    text_ += '"';
  }
  void string(std::string_view name, std::string_view value) {
    begin_value(name);
    text_ += '"';
    text_ += value;
    text_ += '"';
  }
  /// Writes a value that is already JSON.
  void literal(std::string_view name, std::string_view value) {
    begin_value(name);
    text_ += value;
  }

  [[nodiscard]] std::string take() { return std::move(text_); }

private:
  void unsigned_number(std::string_view name, uint64_t value, bool is_negative) {
    if (value == 0)
      return;
    string(name, is_negative ? "-" + std::to_string(-value) : std::to_string(value));
  }
  void begin_value(std::string_view name) {
    if (!std::exchange(is_first_, false))
      text_ += ',';
    if (name.empty())
      return;
    text_ += '"';
    text_ += name;
    text_ += "\":";
  }

  std::string text_;
  bool is_first_ = true;
};

} // namespace kv
