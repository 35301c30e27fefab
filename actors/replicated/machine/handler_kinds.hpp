#pragma once

#include "caucus/compat.hpp"
#include "caucus/detail/handler_table.hpp"

#include <caf/type_id.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace caucus {

/// To a replicated actor's handle on a node, from one in a program that knows its interface only:
/// which messages are commands? Answered with `handler_kinds`.
struct handlers_request {};

/// Ids as in `handler_row`.
struct handler_kinds {
  std::vector<uint32_t> commands;
  std::vector<uint32_t> queries;
  uint64_t request_bytes_max = 0; ///< Larger ones are refused.
  // Not in `inspect`: older programs read what goes through CAF's network.
  /// Names of the types with which the commands and then the queries are answered.
  std::vector<std::string> results{};
  uint64_t founding = 0;   ///< Of the node's cluster (membership/founding.hpp); 0: not known.
  uint64_t generation = 0; ///< Of a group that the cluster has placed; else 0.
};

/// Why a program with these messages can't use that actor; empty if it can.
std::string objection_to(const handler_kinds& told, std::span<const handler_row> messages);

template <class F>
auto inspect(F& f, handlers_request&) {
  return spelling::each(f);
}
template <class F>
auto inspect(F& f, handler_kinds& x) {
  return spelling::each(f, x.commands, x.queries, x.request_bytes_max);
}

} // namespace caucus

CAF_BEGIN_TYPE_ID_BLOCK(caucus_handlers, caf::first_custom_type_id + 350)

CAF_ADD_TYPE_ID(caucus_handlers, (caucus::handlers_request))
CAF_ADD_TYPE_ID(caucus_handlers, (caucus::handler_kinds))

CAF_END_TYPE_ID_BLOCK(caucus_handlers)
