#pragma once

// Converts etcd's protobuf messages to the store's requests. The functions return nothing if an
// enum has an unknown value.

#include "apps/kv/store/operations.hpp"
#include "apps/kv/watch/watch_request.hpp"

#include <etcd.pb.h>

#include <optional>

namespace kv {

std::optional<range_query> from_wire(const wire::RangeRequest& message);
put_request from_wire(const wire::PutRequest& message);
erase_request from_wire(const wire::DeleteRangeRequest& message);
std::optional<transaction> from_wire(const wire::TxnRequest& message);
/// Call this before `from_wire`: an operation can take two bytes on the wire, but takes hundreds
/// once it is converted.
bool has_too_many_operations(const wire::TxnRequest& message, size_t list_limit);
/// Also returns nothing if the message contains no request.
std::optional<watch_request> from_wire(const wire::WatchRequest& message);

} // namespace kv
