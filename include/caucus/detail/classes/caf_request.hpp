#pragma once

#include "caucus/detail/classes/fwd.hpp"
#include "caucus/local_messages.hpp"
#include "caucus/outcome_error.hpp"

#include <caf/actor_cast.hpp>

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_classes, 558)
CAUCUS_LOCAL_MESSAGE(caucus_classes, caucus::classes::encoded_request)
CAUCUS_END_LOCAL_MESSAGES(caucus_classes)

namespace caucus::classes {

/// The response has the bytes of the result, so that users' types need no ids.
using class_actor = interface<caf::result<std::string>(encoded_request)>;

/// CAF's handle of a response, for handlers that take the decoded result.
template <class Result, class Handle>
class [[nodiscard]] typed_response {
public:
  explicit typed_response(Handle handle) : handle_{std::move(handle)} {}

  template <class OnValue, class OnError>
  void then(OnValue on_value, OnError on_error) {
    auto on_bytes = decoding(std::move(on_value), on_error);
    std::move(handle_).then(std::move(on_bytes), std::move(on_error));
  }
  template <class OnValue, class OnError>
  void await(OnValue on_value, OnError on_error) {
    auto on_bytes = decoding(std::move(on_value), on_error);
    std::move(handle_).await(std::move(on_bytes), std::move(on_error));
  }
  template <class OnValue, class OnError>
  void receive(OnValue on_value, OnError on_error) {
    auto on_bytes = decoding(std::move(on_value), on_error);
    std::move(handle_).receive(std::move(on_bytes), std::move(on_error));
  }

private:
  template <class OnValue, class OnError>
  static auto decoding(OnValue on_value, OnError on_error) {
    return [on_value = std::move(on_value),
            on_error = std::move(on_error)]([[maybe_unused]] const std::string& bytes) mutable {
      if constexpr (std::is_void_v<Result>) {
        on_value();
      } else {
        Result value{};
        if (const auto why = decode_result(bytes, value); !why.empty()) {
          auto failure = make_response_error(errc::reply_lost, why);
          on_error(failure);
        } else if constexpr (std::is_invocable_v<OnValue&, Result>) {
          on_value(std::move(value));
        } else {
          on_value(value);
        }
      }
    };
  }

  Handle handle_;
};

template <class Result>
struct caf_request {
  template <class Self, class Timeout>
  static auto send(const Self& self, const actor_pointer& to, Timeout timeout,
                   encoded_request message) {
    auto handle =
      spelling::send_request(self, caf::actor_cast<class_actor>(caf::strong_actor_ptr{to.get()}),
                             timeout, std::move(message));
    return typed_response<Result, decltype(handle)>{std::move(handle)};
  }
};

} // namespace caucus::classes
