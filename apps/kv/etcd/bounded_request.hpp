#pragma once

#include "apps/kv/etcd/refusal.hpp"
#include "apps/kv/send_budget.hpp"
#include "apps/kv/store_caller.hpp"

#include <functional>
#include <memory>

namespace kv {

/// The client of one request, over HTTP or gRPC.
struct requester {
  std::function<void(const refusal&)> refuse;
  std::function<void()> disconnect;
  /// Keeps the object until the client has taken the answer, or has gone.
  std::function<void(std::shared_ptr<void>)> keep_until_sent;
};

/// The memory that a node spends on large answers.
struct answer_limits {
  explicit answer_limits(uint64_t bytes)
    : bytes_max{bytes}, budget{std::make_shared<send_budget>(2 * bytes)} {}

  uint64_t bytes_max; ///< Of one answer.
  std::shared_ptr<send_budget> budget;
};

/// A request whose answer may be large. It is first asked with a small limit. The store refuses it
/// without any effect if the answer exceeds that, and it is asked again with a higher one, as soon
/// as the budget has room. So no answer is ever made for which there is no memory.
class bounded_request : public std::enable_shared_from_this<bounded_request> {
public:
  /// Asks the store with a limit, and calls `take` or `refuse`. `is_first`: not asked before.
  using attempt =
    std::function<void(const std::shared_ptr<bounded_request>&, uint64_t bytes, bool is_first)>;

  /// Answers up to this size need no room in the budget.
  static constexpr uint64_t free_bytes = uint64_t{16} << 10;

  bounded_request(requester client, answer_limits limits, std::shared_ptr<const store_access> store,
                  attempt ask)
    : client_{std::move(client)},
      limits_{std::move(limits)},
      store_{std::move(store)},
      ask_{std::move(ask)} {}

  void start() { ask_(shared_from_this(), bytes_, true); }
  /// @returns whether the answer is to be sent now. Otherwise it is refused, or asked for again.
  bool take(fault refused);
  void refuse(const refusal& why) const { client_.refuse(why); }

private:
  void await_room(std::chrono::milliseconds waited);

  const requester client_;
  const answer_limits limits_;
  const std::shared_ptr<const store_access> store_;
  const attempt ask_;
  uint64_t bytes_ = free_bytes;
  std::shared_ptr<send_budget::share> share_;
};

} // namespace kv
