#include "transport/metrics/metrics_writer.hpp"

#include "base/hex.hpp"
#include "base/utf8.hpp"

#include <array>
#include <charconv>

namespace caucus {

namespace {

/// Formats the shortest exact representation without an exponent, because bucket bounds are
/// compared as text.
std::string format_seconds(double value) {
  std::array<char, 400> digits{};
  const auto end =
    std::to_chars(digits.data(), digits.data() + digits.size(), value, std::chars_format::fixed);
  return {digits.data(), end.ptr};
}

double to_seconds(std::chrono::nanoseconds duration) {
  return std::chrono::duration<double>{duration}.count();
}

/// Escapes a label value. Prometheus rejects the whole scrape if a label isn't UTF-8, so invalid
/// bytes are written as text such as \xff.
void append_label_value(std::string& out, std::string_view value) {
  while (!value.empty()) {
    const auto bytes = utf8_length(value);
    const auto first = static_cast<unsigned char>(value.front());
    if (bytes == 0)
      append_hex(out.append("\\\\x"), first);
    else if (first == '\n')
      out += "\\n";
    else if (first == '"' || first == '\\')
      out.append({'\\', value.front()});
    else
      out += value.substr(0, bytes);
    value.remove_prefix(bytes == 0 ? 1 : bytes);
  }
}

} // namespace

void metrics_writer::begin(std::string_view name, kind type, std::string_view help) {
  name_ = name;
  text_.append("# HELP ").append(name).append(" ").append(help);
  text_.append("\n# TYPE ").append(name);
  text_ += type == kind::counter ? " counter\n" : type == kind::gauge ? " gauge\n" : " histogram\n";
}

void metrics_writer::add(labels sample_labels, uint64_t value) {
  add({}, sample_labels, std::to_string(value));
}

void metrics_writer::add_seconds(labels sample_labels, double value) {
  add({}, sample_labels, format_seconds(value));
}

void metrics_writer::add(std::string_view suffix, labels sample_labels, std::string_view value,
                         std::string_view bound) {
  text_.append(name_).append(suffix);
  char separator = '{';
  const auto append = [&](std::string_view label, std::string_view label_value) {
    text_.append({std::exchange(separator, ',')}).append(label).append("=\"");
    append_label_value(text_, label_value);
    text_ += '"';
  };
  for (const auto& [label, label_value] : sample_labels)
    append(label, label_value);
  if (!bound.empty())
    append("le", bound);
  text_.append(separator == '{' ? " " : "} ").append(value).append("\n");
}

void metrics_writer::add(labels sample_labels, const duration_histogram::reading& measured) {
  const auto& bounds = duration_histogram::bounds;
  uint64_t cumulative = 0;
  for (size_t i = 0; i < measured.counts.size(); ++i) {
    cumulative += measured.counts.at(i);
    add("_bucket", sample_labels, std::to_string(cumulative),
        i == bounds.size() ? "+Inf" : format_seconds(to_seconds(bounds.at(i))));
  }
  add("_sum", sample_labels, format_seconds(to_seconds(measured.sum)));
  add("_count", sample_labels, std::to_string(cumulative));
}

} // namespace caucus
