#pragma once

#include "actors/admin/control/control_actor.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/modules/dead_letters/commands.hpp"

namespace caucus {

/// Retries the first page of a range of dead letters that has any which aren't in doubt. It leaves
/// those in doubt alone, or refuses if the range is one of them. The answer has their `count`, and
/// the id from which to go on as `next`.
control_call retry_dead_letters_not_in_doubt(const http::exchange_ptr& exchange,
                                             messaging::dead_letter_order range);

} // namespace caucus
