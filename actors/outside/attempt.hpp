#pragma once

#include "actors/messaging/call_formats.hpp"

namespace caucus::outside {

/// What the leader knows of a call while it makes one attempt.
struct attempt {
  std::string destination{};
  uint64_t id = 0;
  messaging::call_progress progress{};
  messaging::stored_request request{};
  std::string continuation{}; ///< The message that gets the result. Empty if none does.
  /// The first attempt in doubt. Groups below feature level 15 don't record it.
  std::optional<messaging::call_doubt> doubt{};
  bool is_restored = false; ///< A lost history may have sent it.
  /// After so much time from now, another leader may have gone on with the call.
  int64_t claim_left_ns = messaging::never_ns;

  /// A dead letter in doubt, which an operator has told the node to send again.
  [[nodiscard]] bool is_confirmed() const noexcept {
    return progress.is_in_doubt && progress.attempts == 1 && !is_restored;
  }
  [[nodiscard]] bool reads_body() const noexcept {
    return request.has_result && !continuation.empty();
  }
  [[nodiscard]] bool reads_head() const noexcept {
    return request.addition && request.addition->has_head && !continuation.empty();
  }
};

} // namespace caucus::outside
