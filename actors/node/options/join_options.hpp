#pragma once

#include "caucus/options.hpp"

namespace caucus {

/// `name`: `join-at` or `advertise`.
result<void> set_join_option(node_options& options, std::string_view name, std::string_view text);
/// Whether these two fit to the other options.
result<void> check_join_options(const node_options& options);

} // namespace caucus
