#pragma once

#include "caucus/detail/handler_table.hpp"

namespace caucus {

/// Whether this program can read a command that has come from a client or from another node. It
/// would stop every replica that can't, so it must not get into the log.
[[nodiscard]] bool can_read(const handler_table& table, const shared_bytes& command) noexcept;

} // namespace caucus
