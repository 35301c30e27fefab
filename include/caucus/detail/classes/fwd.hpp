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

namespace classes {

/// What the `define` of an actor class or of a record has said.
struct definition;
template <class T>
const definition& definition_of();

const std::string& name_of(const definition& actor);
const kind_options& options_of(const definition& actor);
/// Lasts as long as the program.
const handler_table& table_of(const definition& actor);

/// A `caf::strong_actor_ptr` that needs no header of CAF.
class actor_pointer {
public:
  actor_pointer(caf::actor_control_block* actor = nullptr) noexcept;
  actor_pointer(const actor_pointer& other) noexcept : actor_pointer{other.actor_} {}
  actor_pointer(actor_pointer&& other) noexcept { std::swap(actor_, other.actor_); }
  actor_pointer& operator=(actor_pointer other) noexcept {
    std::swap(actor_, other.actor_);
    return *this;
  }
  ~actor_pointer();

  explicit operator bool() const noexcept { return actor_ != nullptr; }
  /// Throws `std::logic_error` if it is null.
  [[nodiscard]] caf::actor_control_block* get() const;

private:
  caf::actor_control_block* actor_ = nullptr;
};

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
