#pragma once

#include <caucus/error.hpp>
#include <caucus/types.hpp>

namespace serving {

/// Where a program is to serve clients.
struct client_address {
  std::string option; ///< The one that has named it, such as `--client`.
  caucus::endpoint where;
};

/// Holds an address before anything listens on it: a start that would fail for a port in use shall
/// fail before the node has written anything. CAF opens its own socket later, so this one is bound
/// with SO_REUSEADDR and never listens.
class client_port {
public:
  static caucus::result<client_port> reserve(const client_address& x);

  client_port(client_port&& other) noexcept : descriptor_{std::exchange(other.descriptor_, -1)} {}
  client_port& operator=(client_port&& other) noexcept {
    std::swap(descriptor_, other.descriptor_);
    return *this;
  }
  ~client_port();

private:
  explicit client_port(int descriptor) noexcept : descriptor_{descriptor} {}

  int descriptor_;
};

} // namespace serving
