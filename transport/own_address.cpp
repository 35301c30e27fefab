#include "transport/own_address.hpp"

#include "transport/asio.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <boost/asio/ip/udp.hpp>

namespace caucus::transport {

namespace {

/// Only an address of this machine can be bound to.
bool is_bindable(asio::io_context& io, const asio::ip::address& x) {
  error_code status;
  tcp::socket socket{io};
  socket.open(x.is_v4() ? tcp::v4() : tcp::v6(), status);
  if (!status)
    socket.bind({x, 0}, status);
  return !status;
}

struct network {
  uint32_t address;
  uint32_t bits;
};
/// RFC 1918, 6598 (shared, between providers and their customers), 3927 and 1122.
constexpr std::array private_networks{network{0x0a000000, 8},  network{0xac100000, 12},
                                      network{0xc0a80000, 16}, network{0x64400000, 10},
                                      network{0xa9fe0000, 16}, network{0x7f000000, 8}};

bool is_private(const in_addr& x) {
  const auto address = ntohl(x.s_addr);
  return std::any_of(private_networks.begin(), private_networks.end(), [&](const network& of) {
    return (address ^ of.address) >> (32 - of.bits) == 0;
  });
}

/// Loopback, and what is never routed to the internet: fe80::/10 and fc00::/7.
bool is_private(const in6_addr& x) {
  const auto* bytes = static_cast<const uint8_t*>(x.s6_addr);
  return IN6_IS_ADDR_LOOPBACK(&x) || IN6_IS_ADDR_LINKLOCAL(&x) || (bytes[0] & 0xfe) == 0xfc;
}

} // namespace

locality locate(const endpoint& where) {
  if (is_unspecified(where))
    return locality::here;
  asio::io_context io;
  error_code status;
  tcp::resolver resolver{io};
  const auto found = resolver.resolve(where.host, std::to_string(where.port), status);
  if (status || found.empty())
    return locality::unknown;
  auto nearest = locality::elsewhere;
  for (const auto& x : found) {
    const auto address = x.endpoint().address();
    if (is_bindable(io, address))
      nearest = std::min(nearest, address.is_loopback() ? locality::loopback : locality::here);
  }
  return nearest;
}

result<std::string> own_host_towards(const endpoint& other) {
  asio::io_context io;
  error_code status;
  asio::ip::udp::resolver resolver{io};
  std::string host;
  for (const auto& x : resolver.resolve(other.host, std::to_string(other.port), status)) {
    asio::ip::udp::socket socket{io};
    socket.connect(x.endpoint(), status); // Only chooses the route (udp(7)).
    if (!status && (host.empty() || x.endpoint().address().is_v4()))
      host = socket.local_endpoint(status).address().to_string();
  }
  if (host.empty())
    return error{errc::unreachable, to_string(other) + ": " + status.message()};
  return host;
}

bool has_public_address() {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0)
    return true; // If in doubt, assume that the machine is exposed.
  bool is_public = false;
  for (const auto* x = first; x != nullptr; x = x->ifa_next) {
    if (x->ifa_addr == nullptr || (x->ifa_flags & IFF_UP) == 0)
      continue;
    if (x->ifa_addr->sa_family == AF_INET)
      is_public |= !is_private(reinterpret_cast<const sockaddr_in*>(x->ifa_addr)->sin_addr);
    else if (x->ifa_addr->sa_family == AF_INET6)
      is_public |= !is_private(reinterpret_cast<const sockaddr_in6*>(x->ifa_addr)->sin6_addr);
  }
  ::freeifaddrs(first);
  return is_public;
}

} // namespace caucus::transport
