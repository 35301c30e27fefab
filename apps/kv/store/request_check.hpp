#pragma once

#include "apps/kv/store/operations.hpp"

namespace kv {

/// The default limit for each list of conditions or operations in a transaction. For a nested
/// transaction, the limit is reduced by the longest list of each enclosing transaction.
constexpr size_t operations_max = 128;

/// These functions validate a request as far as that is possible without the store's state.
store_error check(const range_query& request);
store_error check(const put_request& request);
store_error check(const erase_request& request);
store_error check(const transaction& request, size_t list_limit = operations_max);
/// The first part of the check of a transaction, which doesn't look for conflicting writes.
store_error check_lists(const transaction& request, size_t limit);

/// Whether either branch has a put.
bool may_put(const transaction& request);

} // namespace kv
