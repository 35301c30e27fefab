#pragma once

#include "actors/outside/http_client.hpp"

#include <curl/curl.h>

namespace caucus::outside {

/// One request in libcurl.
class curl_transfer {
public:
  curl_transfer(http_request request, http_client::answer_handler done)
    : request_{std::move(request)}, done_{std::move(done)} {}

  /// Returns null if libcurl refuses an option. The transfer must not move afterwards.
  CURL* prepare();
  void finish(CURLcode code);

private:
  template <class Value>
  void set(CURLoption option, Value value) {
    is_prepared_ = is_prepared_ && curl_easy_setopt(handle_.get(), option, value) == CURLE_OK;
  }
  void add_header(const std::string& line);
  void set_content();

  static size_t on_body(char* bytes, size_t one, size_t count, void* transfer);
  static curl_socket_t open_public_socket(void* transfer, curlsocktype purpose,
                                          curl_sockaddr* address);
  static int before_request(void* transfer, char* remote, char* local, int remote_port,
                            int local_port);

  http_request request_;
  http_client::answer_handler done_;
  http_answer answer_;
  std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers_{nullptr, curl_slist_free_all};
  std::unique_ptr<CURL, void (*)(CURL*)> handle_{nullptr, curl_easy_cleanup};
  bool is_prepared_ = false;
  bool has_public_address_ = false;
  bool has_other_address_ = false;
};

} // namespace caucus::outside
