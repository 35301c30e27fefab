#include "actors/outside/address_checks.hpp"

#include "actors/messaging/request_rules.hpp"

#include <curl/curl.h>
#include <filesystem>
#include <openssl/err.h>
#include <openssl/x509_vfy.h>

namespace caucus::outside {

std::string host_of(const std::string& url) {
  const std::unique_ptr<CURLU, void (*)(CURLU*)> parsed{curl_url(), curl_url_cleanup};
  char* host = nullptr;
  if (!messaging::has_http_scheme(url) || !messaging::is_url_text(url)
      || curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), CURLU_DISALLOW_USER) != CURLUE_OK
      || curl_url_get(parsed.get(), CURLUPART_HOST, &host, 0) != CURLUE_OK)
    return {};
  return std::unique_ptr<char, void (*)(void*)>{host, curl_free}.get();
}

bool is_https_or_loopback(const std::string& url) {
  const auto host = host_of(url);
  return (!host.empty() && url.starts_with("https://")) || host == "localhost"
         || host == "127.0.0.1" || host == "[::1]";
}

bool has_certificates(const std::string& path) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored))
    return false;
  const std::unique_ptr<X509_STORE, void (*)(X509_STORE*)> store{X509_STORE_new(), X509_STORE_free};
  const bool is_loaded = store && X509_STORE_load_file(store.get(), path.c_str()) == 1;
  ERR_clear_error();
  return is_loaded;
}

} // namespace caucus::outside
