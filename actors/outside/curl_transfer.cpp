#include "actors/outside/curl_transfer.hpp"

#include "actors/outside/public_address.hpp"

#include <array>
#include <netdb.h>

namespace caucus::outside {

namespace {

/// In seconds. Versions of libcurl differ in what CURLINFO_RETRY_AFTER makes of long times.
int64_t read_retry_after(CURL* handle) {
  curl_header* header = nullptr;
  if (curl_easy_header(handle, "Retry-After", 0, CURLH_HEADER, -1, &header) != CURLHE_OK)
    return 0;
  char* end = nullptr;
  const auto seconds = std::strtoll(header->value, &end, 10);
  return std::max<int64_t>(
    *end == '\0' ? seconds : curl_getdate(header->value, nullptr) - std::time(nullptr), 0);
}

} // namespace

CURL* curl_transfer::prepare() {
  handle_.reset(curl_easy_init());
  is_prepared_ = handle_ != nullptr;
  set(CURLOPT_URL, request_.url.c_str());
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  // A proxy from the environment would dial addresses that nobody has checked.
  set(CURLOPT_PROXY, "");
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(request_.timeout.count()));
  // Otherwise a timeout during a name lookup blocks all other transfers until the lookup ends.
  set(CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_USERAGENT, "caucus");
  set(CURLOPT_WRITEFUNCTION, on_body);
  set(CURLOPT_WRITEDATA, this);
  set(CURLOPT_PREREQFUNCTION, before_request);
  set(CURLOPT_PREREQDATA, this);
  if (request_.needs_public_address) {
    set(CURLOPT_OPENSOCKETFUNCTION, open_public_socket);
    set(CURLOPT_OPENSOCKETDATA, this);
  }
  // Without a folder, libcurl trusts only the file, and keeps it parsed between connections.
  set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  if (!request_.authorities_file.empty()) {
    set(CURLOPT_CAINFO, request_.authorities_file.c_str());
    set(CURLOPT_CA_CACHE_TIMEOUT, 0L); // The file can be replaced.
  }
  set_content();
  return is_prepared_ ? handle_.get() : nullptr;
}

void curl_transfer::add_header(const std::string& line) {
  auto* first = curl_slist_append(headers_.get(), line.c_str());
  is_prepared_ = is_prepared_ && first != nullptr;
  if (!headers_)
    headers_.reset(first);
}

void curl_transfer::set_content() {
  set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
  if (request_.method != "GET" || !request_.body.empty()) {
    set(CURLOPT_POSTFIELDSIZE, static_cast<long>(request_.body.size()));
    set(CURLOPT_POSTFIELDS, request_.body.data());
  }
  // To libcurl, "name:" removes a header of its own, and "name;" is one without a value.
  add_header("expect:");
  if (!request_.headers.contains("content-type"))
    add_header("content-type:");
  for (const auto& [name, value] : request_.headers)
    add_header(std::string{name}.append(value.empty() ? ";" : ": ").append(value));
  set(CURLOPT_HTTPHEADER, headers_.get());
}

size_t curl_transfer::on_body(char* bytes, size_t /*one*/, size_t count, void* transfer) {
  auto& self = *static_cast<curl_transfer*>(transfer);
  const auto room = self.request_.answer_bytes_max - self.answer_.body.size();
  self.answer_.body.append(bytes, std::min(count, room));
  self.answer_.is_too_large = count > room;
  return count > room ? 0 : count;
}

curl_socket_t curl_transfer::open_public_socket(void* transfer, curlsocktype /*purpose*/,
                                                curl_sockaddr* address) {
  auto& self = *static_cast<curl_transfer*>(transfer);
  std::array<char, NI_MAXHOST> host{};
  if (::getnameinfo(&address->addr, address->addrlen, host.data(), host.size(), nullptr, 0,
                    NI_NUMERICHOST)
        != 0
      || !is_public_address(host.data())) {
    self.has_other_address_ = true;
    return CURL_SOCKET_BAD;
  }
  self.has_public_address_ = true;
  return ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

int curl_transfer::before_request(void* transfer, char* remote, char* /*local*/,
                                  int /*remote_port*/, int /*local_port*/) {
  auto& self = *static_cast<curl_transfer*>(transfer);
  // Another destination may have opened the connection.
  if (self.request_.needs_public_address && !is_public_address(remote)) {
    self.has_other_address_ = true;
    return CURL_PREREQFUNC_ABORT;
  }
  ++self.answer_.times_sent;
  return CURL_PREREQFUNC_OK;
}

void curl_transfer::finish(CURLcode code) {

  if (code == CURLE_OK || answer_.is_too_large) {
    long status = 0;
    curl_easy_getinfo(handle_.get(), CURLINFO_RESPONSE_CODE, &status);
    answer_.status = static_cast<uint16_t>(status);
    answer_.retry_after_s = read_retry_after(handle_.get());
  } else {
    answer_.body.clear();
    const bool is_forbidden = has_other_address_ && !has_public_address_;
    answer_.is_permanent =
      is_forbidden || (code == CURLE_URL_MALFORMAT && request_.needs_public_address);
    answer_.problem = is_forbidden                         ? "the host has no public address"
                      : code == CURLE_UNSUPPORTED_PROTOCOL ? "the answer isn't HTTP"
                                                           : curl_easy_strerror(code);
  }
  done_(std::move(answer_));
}

} // namespace caucus::outside
