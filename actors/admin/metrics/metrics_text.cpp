#include "actors/admin/metrics/metrics_text.hpp"

#include "base/utf8.hpp"

#include <array>
#include <charconv>

namespace caucus {

namespace {

/// As short as it can be without losing anything, and never with an exponent: buckets are compared
/// as text.
std::string in_seconds(double value) {
  std::array<char, 400> digits{};
  const auto end =
    std::to_chars(digits.data(), digits.data() + digits.size(), value, std::chars_format::fixed);
  return {digits.data(), end.ptr};
}

double to_seconds(std::chrono::nanoseconds from) {
  return std::chrono::duration<double>{from}.count();
}

/// Prometheus refuses everything if one label isn't UTF-8: such bytes become text like \xff.
void append_label_value(std::string& to, std::string_view value) {
  constexpr std::string_view digits = "0123456789abcdef";
  while (!value.empty()) {
    const auto bytes = utf8_length(value);
    const auto first = static_cast<unsigned char>(value.front());
    if (bytes == 0)
      to.append("\\\\x").append({digits[first >> 4U], digits[first & 15U]});
    else if (first == '\n')
      to += "\\n";
    else if (first == '"' || first == '\\')
      to.append({'\\', value.front()});
    else
      to += value.substr(0, bytes);
    value.remove_prefix(bytes == 0 ? 1 : bytes);
  }
}

} // namespace

void metrics_text::begin(std::string_view name, kind type, std::string_view help) {
  name_ = name;
  text_.append("# HELP ").append(name).append(" ").append(help);
  text_.append("\n# TYPE ").append(name);
  text_ += type == kind::counter ? " counter\n" : type == kind::gauge ? " gauge\n" : " histogram\n";
}

void metrics_text::add(labels of, uint64_t value) { add({}, of, std::to_string(value)); }

void metrics_text::add_seconds(labels of, double value) { add({}, of, in_seconds(value)); }

void metrics_text::add(std::string_view suffix, labels of, std::string_view value) {
  text_.append(name_).append(suffix);
  char before = '{';
  for (const auto& [label, said] : of) {
    text_.append({before}).append(label).append("=\"");
    append_label_value(text_, said);
    text_ += '"';
    before = ',';
  }
  text_.append(of.size() == 0 ? " " : "} ").append(value).append("\n");
}

void metrics_text::tell(std::string_view name, std::string_view help,
                        const duration_histogram& measured) {
  begin(name, kind::histogram, help);
  const auto now = measured.read();
  uint64_t all = 0;
  for (size_t i = 0; i < now.counts.size(); ++i) {
    all += now.counts.at(i);
    const auto is_last = i == duration_histogram::bounds.size();
    const auto bound =
      is_last ? std::string{"+Inf"} : in_seconds(to_seconds(duration_histogram::bounds.at(i)));
    add("_bucket", {{"le", bound}}, std::to_string(all));
  }
  add("_sum", {}, in_seconds(to_seconds(now.sum)));
  add("_count", {}, std::to_string(all));
}

} // namespace caucus
