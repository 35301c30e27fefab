#pragma once

#include "caucus/detail/json_sink.hpp"

#include <nlohmann/json.hpp>

namespace caucus::json_codec {

/// Makes the JSON Schema (draft 2020-12, as in OpenAPI 3.1) of a value's type.
class schema_sink final : public sink {
public:
  using schema = nlohmann::ordered_json;
  /// A request may have more forms than a response: 64-bit integers as numbers, missing fields.
  enum class direction : uint8_t { request, response };

  explicit schema_sink(direction of) : sink{true}, is_request_{of == direction::request} {}

  [[nodiscard]] const schema& made() const noexcept { return made_; }

  void null() override;
  void boolean(bool x) override;
  void integer(uint64_t x, integer_type type) override;
  void floating(double x, unsigned bits) override;
  void text(std::string_view x) override;
  void bytes(std::string_view x) override;
  void unit(intmax_t numerator, intmax_t denominator, bool is_since_epoch) override;
  void field(std::string_view name, bool is_required) override;
  bool begin(shape what, const std::type_info* type, size_t size) override;
  void end() override;

private:
  struct part {
    std::optional<std::string> name{};
    bool is_required = true;
    schema type = schema::object();
  };
  struct open_container {
    shape what = shape::record;
    const std::type_info* type = nullptr;
    size_t size = 0;
    std::vector<part> parts{};
    part next{};
  };

  void add(schema x);
  [[nodiscard]] schema schema_of(const open_container& x) const;
  [[nodiscard]] schema schema_of_object(const std::vector<part>& fields) const;

  const bool is_request_;
  std::vector<open_container> open_;
  std::string unit_; ///< Of the next number.
  schema made_ = schema::object();
};

} // namespace caucus::json_codec
