#pragma once

#include "caucus/detail/json_sink.hpp"

#include <string>
#include <vector>

namespace caucus::json_codec {

/// Appends a JSON string. Bytes that aren't UTF-8 become U+FFFD.
void append_quoted(std::string& to, std::string_view text);
std::string quoted(std::string_view text);

/// Makes JSON text on one line. At its limit it leaves out the rest, and the text is still JSON.
class text_sink final : public sink {
public:
  explicit text_sink(size_t bytes_max = SIZE_MAX) : sink{false}, bytes_max_{bytes_max} {}

  /// Other services expect that. By default, 64-bit integers are strings, because JavaScript has
  /// only 53 bits.
  void write_integers_as_numbers() noexcept { quotes_long_integers_ = false; }
  /// Keeps strings that aren't UTF-8, and the sign of a NaN.
  void write_losslessly() noexcept { is_lossless_ = true; }
  [[nodiscard]] bool is_truncated() const noexcept { return is_truncated_; }
  [[nodiscard]] std::string take() { return std::move(text_); }

  [[nodiscard]] bool is_full() override;
  void null() override;
  void boolean(bool x) override;
  void integer(uint64_t x, integer_type type) override;
  void floating(double x, unsigned bits) override;
  void text(std::string_view x) override;
  void bytes(std::string_view x) override;
  void field(std::string_view name, bool is_required) override;
  bool begin(shape what, const std::type_info* type, size_t size) override;
  void end() override;

private:
  struct open_container {
    shape what = shape::record;
    size_t parts = 0;       ///< In a map, keys count as parts.
    bool is_object = false; ///< Known from the first part on.
  };

  /// Writes what stands before a value: a bracket or a comma, and the name.
  void begin_value();
  [[nodiscard]] bool expects_key() const;
  /// As much of a text as the limit allows.
  std::string_view fitting(std::string_view x);

  const size_t bytes_max_;
  std::string text_;
  std::vector<open_container> open_;
  std::optional<std::string> name_; ///< Of the next value.
  bool is_truncated_ = false;
  bool quotes_long_integers_ = true;
  bool is_lossless_ = false;
};

} // namespace caucus::json_codec
