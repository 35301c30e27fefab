#pragma once

#include "actors/messages/duration_histogram.hpp"

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

namespace caucus {

/// Writes metrics in Prometheus' text format, version 0.0.4. Label values may have any bytes.
class metrics_text {
public:
  using labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;
  enum class kind : uint8_t { counter, gauge, histogram };

  /// What the following samples are of. `help` is one line without backslashes.
  void begin(std::string_view name, kind type, std::string_view help);
  void add(labels of, uint64_t value);
  void add_seconds(labels of, double value);

  /// A metric with a single sample.
  void tell(std::string_view name, kind type, std::string_view help, uint64_t value) {
    begin(name, type, help);
    add({}, value);
  }
  void tell(std::string_view name, std::string_view help, const duration_histogram& measured);

  [[nodiscard]] const std::string& text() const noexcept { return text_; }

private:
  void add(std::string_view suffix, labels of, std::string_view value);

  std::string text_;
  std::string name_;
};

} // namespace caucus
