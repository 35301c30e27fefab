#pragma once

#include "apps/kv/protocol/api_error.hpp"
#include "apps/kv/send_budget.hpp"
#include "apps/kv/store_caller.hpp"

#include <functional>
#include <memory>

namespace kv {

/// The operations on the client of one request, independent of HTTP and gRPC.
struct client_callbacks {
  std::function<void(const api_error&)> refuse;
  std::function<void()> disconnect;
  /// Keeps the object alive until the answer is sent or the client has disconnected.
  std::function<void(std::shared_ptr<void>)> keep_until_sent;
};

/// Limits for the memory that a node uses for large answers.
struct answer_limits {
  explicit answer_limits(uint64_t bytes)
    : bytes_max{bytes}, budget{std::make_shared<send_budget>(2 * bytes)} {}

  uint64_t bytes_max; ///< The limit for a single answer.
  std::shared_ptr<send_budget> budget;
};

/// A request whose answer may be large. The first attempt has a small size limit. If the answer
/// would exceed it, the store refuses the request without any effect, and the request is retried
/// with a higher limit as soon as the budget has room. The node therefore never builds an answer
/// for which it has no memory.
class bounded_request : public std::enable_shared_from_this<bounded_request> {
public:
  /// Sends the request with a limit of `bytes`, and later calls `accept` or `refuse`.
  using attempt =
    std::function<void(const std::shared_ptr<bounded_request>&, uint64_t bytes, bool is_first)>;

  /// Answers up to this size don't count against the budget.
  static constexpr uint64_t unbudgeted_bytes = uint64_t{16} << 10;

  bounded_request(client_callbacks client, answer_limits limits,
                  std::shared_ptr<const store_access> store, attempt send_attempt)
    : client_{std::move(client)},
      limits_{std::move(limits)},
      store_{std::move(store)},
      attempt_{std::move(send_attempt)} {}

  void start() { attempt_(shared_from_this(), bytes_, true); }
  /// Handles the result of an attempt.
  /// @returns true if the caller should send the answer. Otherwise the request has been refused or
  /// will be retried.
  bool accept(store_error error);
  void refuse(const api_error& error) const { client_.refuse(error); }

private:
  void await_room(std::chrono::milliseconds waited);

  const client_callbacks client_;
  const answer_limits limits_;
  const std::shared_ptr<const store_access> store_;
  const attempt attempt_;
  uint64_t bytes_ = unbudgeted_bytes;
  std::shared_ptr<send_budget::share> share_;
};

} // namespace kv
