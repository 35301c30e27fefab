#pragma once

#include "base/base64.hpp"

#include <cstdint>
#include <utility>

namespace kv {

/// Writes JSON as protobuf's rules have it: a field that is 0, false or empty is left out, 64-bit
/// numbers are strings, bytes are base64. Names and texts must need no escapes.
class json_text {
public:
  void begin(std::string_view name = {}, char bracket = '{') {
    separate(name);
    text_ += bracket;
    is_first_ = true;
  }
  void end(char bracket = '}') {
    text_ += bracket;
    is_first_ = false;
  }

  void number(std::string_view name, int64_t x) {
    unsigned_number(name, static_cast<uint64_t>(x), x < 0);
  }
  void id(std::string_view name, uint64_t x) { unsigned_number(name, x, false); }
  void flag(std::string_view name, bool x) {
    if (x)
      literal(name, "true");
  }
  void bytes(std::string_view name, std::string_view x) {
    if (!x.empty())
      element(name, x);
  }
  /// Of a list: it is there even if it is empty.
  void element(std::string_view name, std::string_view x) {
    separate(name);
    text_ += '"';
    caucus::append_base64(text_, x);
    text_ += '"';
  }
  void word(std::string_view name, std::string_view x) {
    separate(name);
    text_ += '"';
    text_ += x;
    text_ += '"';
  }
  void literal(std::string_view name, std::string_view x) {
    separate(name);
    text_ += x;
  }

  [[nodiscard]] std::string take() { return std::move(text_); }

private:
  void unsigned_number(std::string_view name, uint64_t x, bool is_negative) {
    if (x == 0)
      return;
    word(name, is_negative ? "-" + std::to_string(-x) : std::to_string(x));
  }
  void separate(std::string_view name) {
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
