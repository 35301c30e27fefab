#pragma once

// The store's requests from etcd's messages. None: an enumeration has a value that isn't known.

#include "apps/kv/store/operations.hpp"
#include "apps/kv/watch/watch_request.hpp"

#include <etcd.pb.h>

#include <optional>

namespace kv {

std::optional<range_query> from_wire(const wire::Range& x);
put_request from_wire(const wire::Put& x);
erase_request from_wire(const wire::Erase& x);
std::optional<transaction> from_wire(const wire::Transaction& x);
/// An operation may be two bytes on the wire, and is hundreds in the store: ask this first.
bool has_too_many_parts(const wire::Transaction& x);
/// None also if it asks for nothing.
std::optional<watch_request> from_wire(const wire::Watch& x);

} // namespace kv
