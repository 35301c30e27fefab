#pragma once

#include "caucus/http.hpp"
#include "caucus/options.hpp"

#include <string>

namespace caucus {

/// Any page that an operator's browser shows can send requests to a node that the browser reaches.
/// Says why such a request is refused; empty: it comes from the node's own page, or from no page.
std::string why_from_other_site(const http::exchange& x, const node_options& node);

// The next two are for exposed messages. HTTP libraries call those under any host name, and send
// some of a browser's headers, so only clear signs of a browser count.

/// Whether the browser says that a page of another origin than the node's has sent the request.
bool is_from_other_origin(const http::exchange& x);

/// Whether a browser has sent the request without HTTPS, to a name that anybody could have pointed
/// at this node.
bool may_be_dns_rebinding(const http::exchange& x, const node_options& node);

} // namespace caucus
