#pragma once

#include <cstdint>
#include <string_view>
#include <typeinfo>

namespace caucus {

/// Learns from an `archive_writer` which fields a type has in each of its versions.
class layout_sink {
public:
  static constexpr uint32_t no_end = UINT32_MAX;

  virtual ~layout_sink() = default;

  /// A number or a text. `bits` is 0 if the type has no fixed size.
  virtual void scalar(const char* type, size_t bits) = 0;
  /// The next number counts units of `numerator / denominator` seconds.
  virtual void unit(intmax_t numerator, intmax_t denominator) = 0;
  /// The following values belong to a field that the versions [first, end) have.
  virtual void begin_field(std::string_view name, uint32_t first, uint32_t end) = 0;
  /// The fields are known for the versions from `oldest` to `newest`.
  virtual void begin_versioned(const char* name, uint32_t oldest, uint32_t newest) = 0;
  /// Returns false if the element's type is known already. It and `end` are then left out.
  /// `size` is 0 unless the container is an array.
  virtual bool begin_element(const char* container, size_t size, const std::type_info& type) = 0;
  /// Ends what was begun last.
  virtual void end() = 0;
};

} // namespace caucus
