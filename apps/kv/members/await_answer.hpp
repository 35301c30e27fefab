#pragma once

#include <caf/scoped_actor.hpp>

#include <chrono>
#include <optional>

namespace kv {

/// Sends a request and blocks until it is answered, so the calling thread must not run actors.
/// Returns nothing if the request fails or isn't answered in time.
template <class Answer, class Handle, class Timeout, class... Request>
std::optional<Answer> await_answer(const Handle& receiver, Timeout timeout, Request... request) {
  std::optional<Answer> answer;
  const caf::scoped_actor self{receiver->home_system()};
  self->request(receiver, timeout, std::move(request)...)
    .receive([&](Answer& received) { answer = std::move(received); }, [](const caf::error&) {});
  return answer;
}

} // namespace kv
