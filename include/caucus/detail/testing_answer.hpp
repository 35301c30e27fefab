#pragma once

// What a test hears of its requests. Comes with testing.hpp.

#include "caucus/detail/message_choice.hpp"

#include <caf/behavior.hpp>
#include <caf/deep_to_string.hpp>
#include <caf/error.hpp>

#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <type_traits>
#include <utility>

namespace caucus::testing {

/// What has been answered so far: nothing yet, a result, or an error. Copies are of one request.
template <class Result>
class answer;

/// Of a message without a result.
template <>
class answer<void> {
public:
  answer() : heard_{std::make_shared<heard>()} {}

  /// Something was answered, be it an error.
  [[nodiscard]] bool has_come() const noexcept { return heard_->has_come; }
  /// It was executed, and no error returned.
  explicit operator bool() const noexcept { return has_come() && !heard_->error; }
  /// None if `has_come` is false, or it was executed.
  [[nodiscard]] const caf::error& error() const noexcept { return heard_->error; }

  /// The error, or that there is no answer yet.
  friend std::string to_string(const answer& x);
  friend std::ostream& operator<<(std::ostream& out, const answer& x) {
    return out << to_string(x);
  }

  /// Keeps what comes.
  [[nodiscard]] caf::behavior listen() const {
    return {[x = heard_] { x->take({}); }, [x = heard_](const caf::error& why) { x->take(why); }};
  }

protected:
  struct heard {
    bool has_come = false;
    caf::error error;

    void take(const caf::error& why) {
      has_come = true;
      error = why;
    }
  };

  /// Throws what came instead of a result.
  [[noreturn]] void fail() const;

  std::shared_ptr<heard> heard_;
};

template <class Result>
class answer : public answer<void> {
public:
  /// The result; throws, with what came instead, if there is none.
  const Result& operator*() const {
    if (!*result_)
      fail();
    return **result_;
  }
  const Result* operator->() const { return &**this; }
  explicit operator bool() const noexcept {
    static_assert(!std::is_same_v<Result, bool>,
                  "caucus: as a condition, an answer only says whether there is one: compare it "
                  "with true or false");
    return answer<void>::operator bool();
  }

  /// Equal to none as long as there is no result.
  friend bool operator==(const answer& x, const Result& y) {
    return x.result_->has_value() && **x.result_ == y;
  }
  friend std::ostream& operator<<(std::ostream& out, const answer& x) {
    if (*x.result_)
      return out << caf::deep_to_string(**x.result_);
    return out << to_string(x);
  }

  [[nodiscard]] caf::behavior listen() const {
    return {[x = heard_, to = result_](const Result& came) {
              x->take({});
              *to = came;
            },
            [x = heard_](const caf::error& why) { x->take(why); }};
  }

private:
  std::shared_ptr<std::optional<Result>> result_ = std::make_shared<std::optional<Result>>();
};

using handlers::chosen_message;
using handlers::understands;

} // namespace caucus::testing
