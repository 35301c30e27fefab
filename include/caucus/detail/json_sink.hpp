#pragma once

// The events by which a value is described as JSON. The mapping is in
// docs/reference/http-actors.md.

#include "caucus/detail/archive_traits.hpp"

#include <cstdint>
#include <string_view>
#include <typeinfo>

namespace caucus {

/// A base of the JSON inspectors, so that they find the same `inspect` functions as the archives:
/// also those that a program has put into this namespace.
struct inspector_namespace {};

} // namespace caucus

namespace caucus::json_codec {

enum class shape : uint8_t {
  record,   ///< A type with `inspect`: an object if its fields have names, otherwise an array.
  tuple,    ///< An array whose elements each have their own type.
  list,     ///< An array of elements of one type.
  array,    ///< A list of a fixed size.
  map,      ///< An object. Keys and values alternate.
  optional, ///< A value or null.
};

/// The width and the sign of an integer type.
struct integer_type {
  unsigned bits = 0;
  bool is_signed = false;
};

template <class T>
inline constexpr integer_type integer_type_of{8 * sizeof(T), std::is_signed_v<T>};

/// Whether a container is written as an object: each key is unique, and a text or an integer.
template <class T>
constexpr bool is_object_like() {
  if constexpr (!archive::has_mapped_type<T>) {
    return false;
  } else {
    using key = typename T::key_type;
    constexpr bool is_multimap = requires(T & x, typename T::value_type element) {
      *x.insert(element); // A map returns a pair, and a multimap an iterator.
    };
    constexpr bool is_number = std::is_integral_v<key> && !std::is_same_v<key, bool>;
    return !is_multimap && (is_number || std::is_same_v<key, std::string>);
  }
}

template <class T>
inline constexpr shape shape_of_container = archive::is_fixed_range<T> ? shape::array
                                            : is_object_like<T>()      ? shape::map
                                                                       : shape::list;

/// Receives the parts of one value, and makes a JSON text or a JSON schema of them.
class sink {
public:
  /// `wants_samples`: containers and optional values give one default element, not their contents.
  explicit sink(bool wants_samples) : wants_samples_{wants_samples} {}
  virtual ~sink() = default;

  [[nodiscard]] bool wants_samples() const noexcept { return wants_samples_; }
  /// Whether the sink has reached its limit, so that the writer should stop.
  [[nodiscard]] virtual bool is_full() { return false; }

  virtual void null() = 0;
  virtual void boolean(bool x) = 0;
  /// A negative number is given in two's complement.
  virtual void integer(uint64_t x, integer_type type) = 0;
  virtual void floating(double x, unsigned bits) = 0;
  virtual void text(std::string_view x) = 0;
  virtual void bytes(std::string_view x) = 0;
  /// The next number counts units of `numerator / denominator` seconds.
  virtual void unit(intmax_t /*numerator*/, intmax_t /*denominator*/, bool /*is_since_epoch*/) {}

  /// Names the next value of a record.
  virtual void field(std::string_view name, bool is_required) = 0;
  /// If this returns false, the contents and `end` are left out: the type contains itself.
  virtual bool begin(shape what, const std::type_info* type, size_t size) = 0;
  virtual void end() = 0;

private:
  bool wants_samples_;
};

} // namespace caucus::json_codec
