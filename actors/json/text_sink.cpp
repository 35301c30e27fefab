#include "actors/json/text_sink.hpp"

#include "base/base64.hpp"
#include "base/hex.hpp"
#include "base/utf8.hpp"
#include "caucus/detail/json_cursor.hpp"

#include <charconv>
#include <cmath>

namespace caucus::json_codec {

namespace {

/// Browsers and other parsers read JSON recursively.
constexpr size_t shown_depth_max = 200;

} // namespace

void append_quoted(std::string& to, std::string_view text) {
  to += '"';
  while (!text.empty()) {
    const auto first = static_cast<unsigned char>(text.front());
    const auto length = utf8_length(text);
    if (length == 0)
      to += "\\ufffd";
    else if (first == '"' || first == '\\')
      to.append({'\\', text.front()});
    else if (first == '\n')
      to += "\\n";
    else if (first < ' ')
      append_hex(to.append("\\u00"), first);
    else
      to += text.substr(0, length);
    text.remove_prefix(std::max<size_t>(length, 1));
  }
  to += '"';
}

std::string quoted(std::string_view text) {
  std::string json;
  append_quoted(json, text);
  return json;
}

bool text_sink::expects_key() const {
  return !open_.empty() && open_.back().what == shape::map && open_.back().parts % 2 == 0;
}

bool text_sink::is_full() {
  if (!open_.empty() && open_.back().what == shape::map && !expects_key())
    return false; // A key needs its value.
  const bool has_limit = bytes_max_ != SIZE_MAX;
  is_truncated_ |= text_.size() >= bytes_max_ || (has_limit && open_.size() >= shown_depth_max);
  return is_truncated_;
}

std::string_view text_sink::fitting(std::string_view x) {
  const auto room = bytes_max_ - std::min(text_.size(), bytes_max_);
  is_truncated_ |= x.size() > room;
  return x.substr(0, room);
}

void text_sink::begin_value() {
  const auto name = std::exchange(name_, std::nullopt);
  if (open_.empty())
    return;
  auto& top = open_.back();
  const auto position = top.parts++;
  if (position == 0) {
    top.is_object = top.what == shape::map || name;
    text_ += top.is_object ? '{' : '[';
  } else {
    text_ += top.what == shape::map && position % 2 != 0 ? ':' : ',';
  }
  if (top.what == shape::record && top.is_object) {
    append_quoted(text_, name ? *name : std::to_string(position));
    text_ += ':';
  }
}

void text_sink::null() {
  begin_value();
  text_ += "null";
}

void text_sink::boolean(bool x) {
  begin_value();
  text_ += x ? "true" : "false";
}

void text_sink::integer(uint64_t x, integer_type type) {
  const auto* quote = (type.bits > 32 && quotes_long_integers_) || expects_key() ? "\"" : "";
  begin_value();
  text_.append(quote)
    .append(type.is_signed ? std::to_string(static_cast<int64_t>(x)) : std::to_string(x))
    .append(quote);
}

void text_sink::floating(double x, unsigned bits) {
  if (is_lossless_ && std::isnan(x) && std::signbit(x))
    return text("-NaN");
  if (!std::isfinite(x))
    return text(std::isnan(x) ? "NaN" : x > 0 ? "Infinity" : "-Infinity");
  begin_value();
  if (x == 0 && std::signbit(x)) { // Parsers take "-0" for the integer 0.
    text_ += "-0.0";
    return;
  }
  std::array<char, 32> digits{};
  const auto written = bits == 32
                         ? std::to_chars(digits.begin(), digits.end(), static_cast<float>(x))
                         : std::to_chars(digits.begin(), digits.end(), x);
  text_.append(digits.data(), written.ptr);
}

void text_sink::text(std::string_view x) {
  begin_value();
  if (!is_lossless_ || (is_utf8(x) && !x.starts_with(binary_text_mark)))
    return append_quoted(text_, fitting(x));
  append_base64(text_.append("\"").append(binary_text_mark), x);
  text_ += '"';
}

void text_sink::bytes(std::string_view x) {
  begin_value();
  text_ += '"';
  append_base64(text_, fitting(x));
  text_ += '"';
}

void text_sink::field(std::string_view name, bool /*is_required*/) { name_ = name; }

bool text_sink::begin(shape what, const std::type_info* /*type*/, size_t /*size*/) {
  begin_value();
  open_.push_back({what});
  return true;
}

void text_sink::end() {
  const auto top = open_.back();
  open_.pop_back();
  name_.reset();
  if (top.parts == 0)
    text_ += top.what == shape::record || top.what == shape::map ? "{}" : "[]";
  else
    text_ += top.is_object ? '}' : ']';
}

} // namespace caucus::json_codec
