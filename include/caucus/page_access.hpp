#pragma once

#include "caucus/end_user.hpp"
#include "transport/http/exchange.hpp"

namespace caucus {

/// Who may use one of the program's own pages. Each includes those above it.
enum class page_access { operators, users, everybody };

/// The sender of a request to such a page. It lives as long as the exchange.
const end_user& user_of(const http::exchange& request);

} // namespace caucus
