#pragma once

#include <string>

namespace caucus::outside {

/// The host that libcurl would dial. Empty unless the text is an HTTP or HTTPS URL without a user.
std::string host_of(const std::string& url);
/// Whether nobody on the network can change an answer from this URL.
bool is_https_or_loopback(const std::string& url);

/// Whether libcurl can take authorities from this file.
bool has_certificates(const std::string& path);

} // namespace caucus::outside
