#pragma once

// Errors of CAF's own type, whose categories are atoms in CAF 0.17 and types of enumerations
// in 1.x.

#include "base/errc.hpp"
#include "caucus/compat.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>

#include <string>

#if CAUCUS_CAF_VERSION < 1800

namespace caucus {

/// Of the errors by which a replicated actor's handle says that no handler has answered; what a
/// handler answers itself has a category of its own choice.
inline constexpr caf::atom_value error_category = caf::atom("caucus");

inline void register_errors(caf::actor_system_config& config) {
  config.add_error_category(
    error_category, [](uint8_t code, caf::atom_value, const caf::message& reason) {
      const std::string name{to_string(static_cast<errc>(code))};
      const auto text =
        reason.match_elements<std::string>() ? reason.get_as<std::string>(0) : std::string{};
      return text.rfind(name, 0) == 0 ? text : name + (text.empty() ? "" : ": " + text);
    });
}

/// `category` as a number, as it is written.
inline caf::error make_error(uint8_t code, uint64_t category, caf::message context) {
  return {code, static_cast<caf::atom_value>(category), std::move(context)};
}

} // namespace caucus

#else

#include <caf/detail/meta_object.hpp>
#include <caf/sec.hpp>
#include <caf/type_id.hpp>

#include <memory>

namespace caucus {

template <class F>
bool inspect(F& f, errc& x) {
  if (f.has_human_readable_format())
    return f.apply([&x] { return std::string{to_string(x)}; },
                   [](const std::string&) { return false; });
  return f.apply([&x] { return static_cast<uint8_t>(x); },
                 [&x](uint8_t code) { return x = static_cast<errc>(code), true; });
}

} // namespace caucus

CAF_BEGIN_TYPE_ID_BLOCK(caucus_errors, caf::first_custom_type_id + 360)
CAF_ADD_TYPE_ID(caucus_errors, (caucus::errc))
CAF_END_TYPE_ID_BLOCK(caucus_errors)

namespace caucus {

inline constexpr caf::type_id_t error_category = caf::type_id_v<errc>;

inline void register_errors(caf::actor_system_config& config) {
  spelling::register_messages<caf::id_block::caucus_errors>(config);
}

/// The one way to an error of any category: to read it.
struct error_source {
  caf::error::data parts;

  error_source& object(caf::error&) { return *this; }
  template <class Pointer>
  Pointer& field(const char*, Pointer& to) {
    return to;
  }
  template <class Pointer>
  bool fields(Pointer& to) {
    to = std::make_unique<caf::error::data>(std::move(parts));
    return true;
  }
};

/// An error that was stored under CAF 0.17 has an atom as its category, which means nothing here:
/// only its text is kept.
inline caf::error make_error(uint8_t code, uint64_t category, caf::message context) {
  const auto type = static_cast<caf::type_id_t>(category);
  if (type != category || caf::detail::global_meta_object_or_null(type) == nullptr)
    return {caf::sec::runtime_error, std::move(context)};
  error_source from{{code, type, std::move(context)}};
  caf::error made;
  inspect(from, made);
  return made;
}

} // namespace caucus

#endif
