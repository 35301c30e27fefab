#pragma once

#include "transport/metrics/duration_histogram.hpp"

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

namespace caucus {

/// Writes metrics in Prometheus' text format, version 0.0.4. Label values may have any bytes.
class metrics_writer {
public:
  using labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;
  enum class kind : uint8_t { counter, gauge, histogram };

  /// Starts a metric, to which the following samples belong. `help` must be one line without
  /// backslashes.
  void begin(std::string_view name, kind type, std::string_view help);
  void add(labels sample_labels, uint64_t value);
  void add_seconds(labels sample_labels, double value);
  void add(labels sample_labels, const duration_histogram::reading& measured);

  /// Writes a metric with a single sample.
  void write(std::string_view name, kind type, std::string_view help, uint64_t value) {
    begin(name, type, help);
    add({}, value);
  }
  void write(std::string_view name, std::string_view help, const duration_histogram& measured) {
    begin(name, kind::histogram, help);
    add({}, measured.read());
  }

  [[nodiscard]] const std::string& text() const noexcept { return text_; }

private:
  /// `bound` is that of a histogram's bucket, or empty.
  void add(std::string_view suffix, labels sample_labels, std::string_view value,
           std::string_view bound = {});

  std::string text_;
  std::string name_;
};

} // namespace caucus
