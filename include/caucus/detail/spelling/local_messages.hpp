#pragma once

// The macros of caucus/local_messages.hpp that differ between versions of CAF.

#include "caucus/detail/spelling/compat.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/type_id.hpp>

#if CAUCUS_CAF_VERSION < 1800
#include "caucus/detail/spelling/local_content_0_17.hpp"
#define CAUCUS_NAMED_LOCAL_MESSAGE(block, type)                                                    \
  CAF_ADD_TYPE_ID(block, (type)) CAUCUS_LOCAL_MESSAGE(block, type)
#define CAUCUS_LOCAL_MESSAGE(block, ...)                                                           \
  CAF_ALLOW_UNSAFE_MESSAGE_TYPE(__VA_ARGS__)                                                       \
  template <>                                                                                      \
  inline constexpr bool caucus::spelling::is_local_message<__VA_ARGS__> =                          \
    caf::type_nr<__VA_ARGS__>::value == 0;
#define CAUCUS_END_LOCAL_MESSAGES(block) CAF_END_TYPE_ID_BLOCK(block)
#else
#define CAUCUS_NAMED_LOCAL_MESSAGE(block, type) CAUCUS_LOCAL_MESSAGE(block, type)
#include <caf/init_global_meta_objects.hpp>
#include <stdexcept>
// CAF default-constructs what it reads, and wants all types to be able to.
#define CAUCUS_LOCAL_MESSAGE(block, ...)                                                           \
  CAF_ADD_TYPE_ID(block, (__VA_ARGS__))                                                            \
  CAF_ALLOW_UNSAFE_MESSAGE_TYPE(__VA_ARGS__)                                                       \
  template <>                                                                                      \
  inline void caf::detail::default_function::default_construct<__VA_ARGS__>(void*) {               \
    throw std::logic_error{"this message never leaves its process"};                               \
  }
#define CAUCUS_END_LOCAL_MESSAGES(block)                                                           \
  CAF_END_TYPE_ID_BLOCK(block)                                                                     \
  namespace caucus::known_messages {                                                               \
  inline const bool block = spelling::register_early<caf::id_block::block>();                      \
  }

namespace caucus::spelling {
template <class Block>
bool register_early() {
  caf::core::init_global_meta_objects();
  caf::init_global_meta_objects<Block>();
  return true;
}
} // namespace caucus::spelling
#endif
