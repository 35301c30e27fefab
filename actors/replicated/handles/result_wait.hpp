#pragma once

#include "actors/replicated/subscriptions/subscriber.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus {

using outcome_callback = std::function<void(const outcome&)>;

inline constexpr std::chrono::seconds result_wait_default{30};

/// Whether a wait has ended only because of its time limit.
bool is_still_unfinished(const outcome& x);

/// Wraps the callback for a message with an `awaited_query`. If the answer says that the result is
/// unfinished, it subscribes to that query. `done` gets the result, or an unknown outcome. `group`
/// is the `typed_handle`.
outcome_callback awaiting_result(caf::strong_actor_ptr group, const handler_row& row,
                                 const shared_bytes& request, std::chrono::milliseconds time_limit,
                                 outcome_callback done);

} // namespace caucus
