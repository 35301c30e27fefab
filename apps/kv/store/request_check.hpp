#pragma once

#include "apps/kv/store/operations.hpp"

namespace kv {

/// The limit for each list of conditions or operations in a transaction. For a nested transaction,
/// the limit is reduced by the longest list of each enclosing transaction.
constexpr size_t operations_max = 128;

/// These functions validate a request as far as that is possible without the store's state.
store_error check(const range_query& request);
store_error check(const put_request& request);
store_error check(const erase_request& request);
store_error check(const transaction& request);

} // namespace kv
