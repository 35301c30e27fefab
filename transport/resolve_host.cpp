#include "transport/resolve_host.hpp"

#include <array>
#include <future>
#include <netdb.h>
#include <thread>

namespace caucus::transport {

namespace {

constexpr size_t addresses_max = 16;

result<std::vector<endpoint>> look_up(const endpoint& address, int flags = 0) {
  addrinfo hints{};
  hints.ai_flags = flags;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int status = ::getaddrinfo(address.host.c_str(), nullptr, &hints, &found); status != 0)
    return error{errc::unreachable,
                 std::string{"its name doesn't resolve: "} + ::gai_strerror(status)};
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owned{found, ::freeaddrinfo};
  std::vector<endpoint> addresses;
  for (const auto* entry = found; entry != nullptr && addresses.size() < addresses_max;
       entry = entry->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (::getnameinfo(entry->ai_addr, entry->ai_addrlen, text.data(), text.size(), nullptr, 0,
                      NI_NUMERICHOST)
        == 0)
      addresses.push_back({text.data(), address.port});
  }
  return addresses;
}

} // namespace

result<std::vector<endpoint>> resolve_host(const endpoint& address,
                                           std::chrono::steady_clock::time_point deadline) {
  if (auto numeric = look_up(address, AI_NUMERICHOST))
    return numeric;
  std::promise<result<std::vector<endpoint>>> promise;
  auto future = promise.get_future();
  // `getaddrinfo` can't be cancelled, so it runs in a detached thread that may outlive the
  // deadline.
  std::thread{[address, promise = std::move(promise)]() mutable {
    promise.set_value(look_up(address));
  }}.detach();
  if (future.wait_until(deadline) != std::future_status::ready)
    return error{errc::timeout, "its name doesn't resolve in time"};
  return future.get();
}

} // namespace caucus::transport
