#pragma once

#include "caucus/http.hpp"
#include "caucus/options.hpp"

#include <string>

namespace caucus {

/// Protects against cross-site request forgery: any page in an operator's browser can send requests
/// to a node that the browser reaches. Returns the reason to refuse the request, or an empty string
/// if it comes from the node's own page or not from a browser.
std::string cross_site_refusal(const http::exchange& exchange, const node_options& node);

// The next two checks are for exposed actor messages. HTTP libraries call those under any host name
// and send some browser headers, so only clear signs of a browser count.

/// Returns whether the browser reports that a page of another origin sent the request.
bool is_from_other_origin(const http::exchange& exchange);

/// Returns whether a browser sent the request without HTTPS, to a host name that anybody could have
/// pointed at this node.
bool may_be_dns_rebinding(const http::exchange& exchange, const node_options& node);

} // namespace caucus
