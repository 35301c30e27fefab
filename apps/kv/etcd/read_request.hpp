#pragma once

#include "apps/kv/protocol/json_fields.hpp"
#include "apps/kv/store/operations.hpp"

namespace kv {

// These functions read etcd's request messages from JSON. On invalid input, they set `error` to a
// description of the first problem.
range_query read_range(const json& object, std::string& error);
put_request read_put(const json& object, std::string& error);
erase_request read_erase(const json& object, std::string& error);
transaction read_transaction(const json& object, std::string& error);

} // namespace kv
