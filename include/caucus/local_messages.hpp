#pragma once

// Messages that never leave the process, and actors that are told them. CAF 1.x wants an id for
// each type of message, these too, before there is a system; CAF 0.17 only for what it writes.

#include "caucus/compat.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/type_id.hpp>

// Ids behind caf::first_custom_type_id: programs have those up to 299 (tests 570 to 699), Caucus
// 300 to 399 for what leaves the process, 400 to 569 for what doesn't.
#define CAUCUS_BEGIN_LOCAL_MESSAGES(block, first)                                                  \
  CAF_BEGIN_TYPE_ID_BLOCK(block, caf::first_custom_type_id + first)

#if CAUCUS_CAF_VERSION < 1800
#define CAUCUS_NAMED_LOCAL_MESSAGE(block, type)                                                    \
  CAF_ADD_TYPE_ID(block, (type)) CAF_ALLOW_UNSAFE_MESSAGE_TYPE(type)
#define CAUCUS_LOCAL_MESSAGE(block, ...) CAF_ALLOW_UNSAFE_MESSAGE_TYPE(__VA_ARGS__)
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

namespace caucus {

/// An actor that is told these and answers nothing.
template <class... Messages>
using one_way_actor = interface<caf::result<void>(Messages)...>;

/// An actor that is told these as well.
template <class Actor, class... Messages>
using with_one_way =
  typename Actor::template extend<typename spelling::of<caf::result<void>(Messages)>::type...>;

} // namespace caucus
