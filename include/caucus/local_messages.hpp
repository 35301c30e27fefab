#pragma once

// Messages that never leave the process, and actors that are told them. CAF 1.x wants an id for
// each type of message, these too, before there is a system; CAF 0.17 only for what it writes.

#include "caucus/compat.hpp"
#include "caucus/detail/spelling/local_messages.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/type_id.hpp>

// Ids behind caf::first_custom_type_id: programs have those up to 299 (tests 570 to 699), Caucus
// 300 to 399 for what leaves the process, 400 to 569 and 700 to 749 for what doesn't.
#define CAUCUS_BEGIN_LOCAL_MESSAGES(block, first)                                                  \
  CAF_BEGIN_TYPE_ID_BLOCK(block, caf::first_custom_type_id + first)

// Within such a block, CAUCUS_LOCAL_MESSAGE(block, type) declares a message, and
// CAUCUS_NAMED_LOCAL_MESSAGE one that needs a name for the log. CAUCUS_END_LOCAL_MESSAGES(block)
// ends it.

namespace caucus {

/// An actor that is told these and answers nothing.
template <class... Messages>
using one_way_actor = interface<caf::result<void>(Messages)...>;

/// An actor that is told these as well.
template <class Actor, class... Messages>
using with_one_way =
  typename Actor::template extend<typename spelling::of<caf::result<void>(Messages)>::type...>;

} // namespace caucus
