#pragma once

#include "base/endpoint.hpp"

#include <chrono>
#include <memory>

namespace caucus {

/// A TCP connection to another process that has come up. Whoever has one may hand copies of its
/// descriptor on; it is closed with the last of them. Any thread.
class host_contact {
public:
  /// To the first that answers of all the addresses that a name stands for; they are tried at once.
  /// The caller waits: for `patience` until they are known, and as long until one answers.
  static result<std::shared_ptr<const host_contact>> make(const endpoint& where,
                                                          std::chrono::milliseconds patience);

  explicit host_contact(int descriptor) noexcept : descriptor_{descriptor} {}
  host_contact(const host_contact&) = delete;
  host_contact& operator=(const host_contact&) = delete;
  ~host_contact();

  /// Another descriptor of the connection, for who takes it over; -1: there are too many.
  [[nodiscard]] int copy() const noexcept;
  /// Ends it for everybody, as if the other side had.
  void end() const noexcept;

private:
  int descriptor_;
};

/// Ends all connections of this process to an address in numbers, as if the other side had: for one
/// that doesn't answer although the kernel finds nothing wrong.
void end_connections(const endpoint& to);

} // namespace caucus
