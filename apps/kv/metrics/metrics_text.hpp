#pragma once

#include "actors/messages/duration_histogram.hpp"

#include <string>
#include <utility>

namespace kv {

/// Writes metrics in Prometheus' text format. Unlike the node's writer, it has histograms with
/// labels. Labels are given as text, such as `To="2a"`, and are not escaped.
class metrics_text {
public:
  /// Starts a metric, to which the following samples belong.
  void begin(std::string_view name, std::string_view type, std::string_view help) {
    name_ = name;
    text_.append("# HELP ").append(name).append(" ").append(help);
    text_.append("\n# TYPE ").append(name).append(" ").append(type).append("\n");
  }
  void add(const std::string& labels, uint64_t value) {
    add_sample({}, labels, std::to_string(value));
  }
  void add(const std::string& labels, const caucus::duration_histogram& measured) {
    const auto in_seconds = [](std::chrono::duration<double> time) {
      return std::to_string(time.count());
    };
    const auto& bounds = caucus::duration_histogram::bounds;
    const auto reading = measured.read();
    uint64_t count = 0;
    for (size_t i = 0; i < reading.counts.size(); ++i) {
      count += reading.counts.at(i);
      add_sample("_bucket",
                 labels + ",le=\"" + (i < bounds.size() ? in_seconds(bounds.at(i)) : "+Inf") + '"',
                 std::to_string(count));
    }
    add_sample("_sum", labels, in_seconds(reading.sum));
    add_sample("_count", labels, std::to_string(count));
  }
  /// `suffix` is that of a histogram's sample, or empty.
  void add_sample(std::string_view suffix, const std::string& labels, std::string_view value) {
    text_.append(name_).append(suffix).append(labels.empty() ? "" : '{' + labels + '}');
    text_.append(" ").append(value).append("\n");
  }
  /// Writes a metric with a single sample.
  void write(std::string_view name, std::string_view type, std::string_view help, uint64_t value) {
    begin(name, type, help);
    add({}, value);
  }

  [[nodiscard]] std::string take() { return std::move(text_); }

private:
  std::string text_;
  std::string name_;
};

} // namespace kv
