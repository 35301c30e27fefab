#pragma once

#include "base/endpoint.hpp"

#include <string>
#include <vector>

namespace kv {

using url_list = std::vector<std::string>;

/// Reads `http://HOST:PORT` or `https://HOST:PORT`. A host such as 0.0.0.0 becomes the loopback
/// address, which is where a connection to it leads.
caucus::result<caucus::endpoint> parse_peer_url(std::string_view url);

/// The one address at which the other nodes reach a member with these URLs: the first in
/// alphabetical order that isn't a loopback address, if there is such a one. Fails if the list is
/// empty or too long, or if any URL is invalid.
caucus::result<caucus::endpoint> peer_address_of(url_list urls);

/// Whether one of the URLs has this address, which is given as HOST:PORT.
bool has_peer_address(const url_list& urls, std::string_view address);

/// Whether both lists name the same places. Looks up host names if the texts differ.
bool are_same_peer_urls(const url_list& left, const url_list& right);

std::string join_urls(const url_list& urls);

} // namespace kv
