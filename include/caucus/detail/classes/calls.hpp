#pragma once

#include "caucus/detail/classes/members.hpp"

#include <iosfwd>

namespace caucus::classes {

enum class call_outcome : uint8_t { value, refused, not_executed, unknown };

/// The answer to one message, without its type.
struct raw_response {
  call_outcome outcome = call_outcome::unknown;
  std::string bytes{}; ///< Of the value.
  refusal failure{};   ///< The code is empty unless the handler has given one.
};

/// `type` is null for `void`.
std::ostream& print(std::ostream& out, const raw_response& response, const value_thunks* type);
[[noreturn]] void throw_failure(const raw_response& response);

/// Empty if the whole result has been read.
std::string describe_decoding_error(codec_error failed, reader& from);

template <class Result>
std::string decode_result(std::string_view bytes, Result& value) {
  reader from{bytes};
  return describe_decoding_error(from(value), from);
}

counted_pointer<response_slot> start_call(const actor_pointer& to, encoded_request request);
bool is_ready(response_slot& slot);
raw_response wait_for(response_slot& slot);
/// Throws `std::logic_error` on a thread whose waiting could keep the answer from coming.
void require_plain_thread();

class response_callback {
public:
  virtual ~response_callback() = default;
  virtual void on_response(raw_response received) = 0;
};

/// For `call_when_ready` and `subscribe`, which take ownership. <memory> is slow to compile.
template <class Response, class Function>
response_callback* make_callback(Function function) {
  static_assert(std::is_invocable_v<Function&, Response>,
                "caucus: the callback must take a caucus::response of the message's result");
  struct typed_callback final : response_callback {
    explicit typed_callback(Function given) : held{std::move(given)} {}
    void on_response(raw_response received) override { held(Response{std::move(received)}); }
    Function held;
  };
  return new typed_callback(std::move(function));
}

void call_when_ready(response_slot& slot, response_callback* callback);

/// A subscription lasts as long as the result.
counted_pointer<callback_subscription> subscribe(const actor_pointer& to, const definition& actor,
                                                 encoded_request query,
                                                 response_callback* callback);
bool has_ended(const callback_subscription& state);

} // namespace caucus::classes
