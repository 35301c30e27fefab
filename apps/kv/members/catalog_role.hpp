#pragma once

#include <caucus/node.hpp>

namespace kv {

/// Whether the cluster's catalog may still need this member for its majority. The catalog follows
/// the store's members with a short delay. Blocks.
bool is_needed_by_catalog(const caucus::node& node, uint64_t member);

} // namespace kv
