#pragma once

// What node.hpp, connect.hpp and testing.hpp know of actor classes. It leaves out short names such
// as `call` and `kind`, which programs with `using namespace caucus` may have themselves.

#include <cstdint>
#include <string>

namespace caf {
class actor_control_block;
} // namespace caf

namespace caucus {

struct handler_table;
struct kind_options;
template <class Actor>
class actor_ref;
template <class Actor>
class kind_ref;

namespace classes {

/// What the `define` of an actor class or of a record has said.
struct definition;
template <class T>
const definition& definition_of();

const std::string& name_of(const definition& actor);
const kind_options& options_of(const definition& actor);
/// Lasts as long as the program.
const handler_table& table_of(const definition& actor);

class response_slot;
struct callback_subscription;

void retain(caf::actor_control_block& object) noexcept;
void release(caf::actor_control_block& object) noexcept;
void retain(response_slot& object) noexcept;
void release(response_slot& object) noexcept;
void retain(callback_subscription& object) noexcept;
void release(callback_subscription& object) noexcept;
[[noreturn]] void throw_empty_handle();

/// A `caf::intrusive_ptr` that needs neither CAF's headers nor <memory>, which are slow to compile.
template <class T>
class counted_pointer {
public:
  counted_pointer(T* object = nullptr) noexcept : object_{object} {
    if (object_ != nullptr)
      retain(*object_);
  }
  counted_pointer(const counted_pointer& other) noexcept : counted_pointer{other.object_} {}
  counted_pointer(counted_pointer&& other) noexcept { std::swap(object_, other.object_); }
  counted_pointer& operator=(counted_pointer other) noexcept {
    std::swap(object_, other.object_);
    return *this;
  }
  ~counted_pointer() {
    if (object_ != nullptr)
      release(*object_);
  }

  explicit operator bool() const noexcept { return object_ != nullptr; }
  /// Throws `std::logic_error` if it is null.
  [[nodiscard]] T* get() const {
    if (object_ == nullptr)
      throw_empty_handle();
    return object_;
  }
  T& operator*() const { return *get(); }

private:
  T* object_ = nullptr; // NOLINT(clang-analyzer-webkit.NoUncountedMemberChecker): it is counted.
};

using actor_pointer = counted_pointer<caf::actor_control_block>;

/// A message of an actor class on its way to a handle.
struct encoded_request {
  uint32_t id = 0; ///< Of its `handler_row`.
  std::string arguments{};
};

/// Returns why the bytes are no `Result`, or an empty text.
template <class Result>
std::string decode_result(std::string_view bytes, Result& value);

/// Defined by node.hpp and connect.hpp, which include CAF.
template <class Result>
struct caf_request;

} // namespace classes

} // namespace caucus
