#pragma once

#include "base/errc.hpp"

#include <chrono>
#include <thread>

namespace serving {

/// Repeats a change of members while the group only isn't ready for it, as when it is promoting the
/// node that the last command added. `attempt` returns the code of its refusal, or `none`.
template <class Attempt>
void change_patiently(std::chrono::milliseconds limit, const Attempt& attempt) {
  using namespace std::chrono_literals;
  const auto until =
    std::chrono::steady_clock::now() + std::min<std::chrono::milliseconds>(limit, 3s);
  for (;;) {
    const auto code = attempt();
    if ((code != caucus::errc::change_in_flight && code != caucus::errc::change_too_early)
        || std::chrono::steady_clock::now() >= until)
      return;
    std::this_thread::sleep_for(50ms);
  }
}

} // namespace serving
