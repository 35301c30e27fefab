#pragma once

// CAF 0.17 instantiates about 200 functions for each combination of types in a message. The library
// contains those of the most common messages, so that a program needn't compile them.

#include "caucus/detail/spelling/caf_version.hpp"

#if CAUCUS_CAF_VERSION < 1800

#include <caf/mailbox_element.hpp>
#include <caf/system_messages.hpp>

// `how` is `extern template` to declare an instantiation, and `template` to define it.
// NOLINTBEGIN(bugprone-macro-parentheses)

/// For a `caf::message` of these types.
#define CAUCUS_MESSAGE_INSTANCE(how, ...)                                                          \
  how class caf::detail::tuple_vals_impl<caf::detail::message_data, __VA_ARGS__>;                  \
  how class caf::detail::tuple_vals<__VA_ARGS__>;

/// For sending these types as well. `mailbox_element_vals` itself has a member that doesn't
/// compile.
#define CAUCUS_SENT_INSTANCE(how, ...)                                                             \
  CAUCUS_MESSAGE_INSTANCE(how, __VA_ARGS__)                                                        \
  how class caf::detail::tuple_vals_impl<caf::type_erased_tuple, __VA_ARGS__>;

/// For registering this type with an actor system as well.
#define CAUCUS_REGISTERED_INSTANCE(how, type)                                                      \
  CAUCUS_SENT_INSTANCE(how, type) how class caf::detail::type_erased_value_impl<type>;

// NOLINTEND(bugprone-macro-parentheses)

#define CAUCUS_COMMON_MESSAGES(how)                                                                \
  CAUCUS_MESSAGE_INSTANCE(how, bool)                                                               \
  CAUCUS_MESSAGE_INSTANCE(how, int64_t)                                                            \
  CAUCUS_MESSAGE_INSTANCE(how, uint64_t)                                                           \
  CAUCUS_MESSAGE_INSTANCE(how, std::string)                                                        \
  CAUCUS_SENT_INSTANCE(how, caf::error)                                                            \
  CAUCUS_SENT_INSTANCE(how, caf::exit_msg)                                                         \
  CAUCUS_SENT_INSTANCE(how, caf::atom_value)                                                       \
  CAUCUS_SENT_INSTANCE(how, caf::atom_value, int64_t)                                              \
  CAUCUS_SENT_INSTANCE(how, caf::atom_value, std::string)

#else

#define CAUCUS_REGISTERED_INSTANCE(how, type)
#define CAUCUS_COMMON_MESSAGES(how)

#endif

CAUCUS_COMMON_MESSAGES(extern template)
