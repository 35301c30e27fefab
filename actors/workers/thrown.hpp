#pragma once

#include <exception>
#include <stdexcept>
#include <string>

namespace caucus {

/// Thrown through a state machine if this node's disk fails it. Other replicas don't have the
/// fault.
struct disk_failure : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// What was thrown, in words. For handlers of `catch (...)` only.
inline std::string describe_thrown() {
  try {
    throw;
  } catch (const std::exception& x) {
    return x.what();
  } catch (...) {
    return "something that isn't a std::exception";
  }
}

} // namespace caucus
