#pragma once

#include "apps/kv/locks/waiting_call.hpp"

namespace kv {

/// One call of Lock or Campaign. It puts the key `NAME/LEASE`, and waits until no older key has
/// that prefix. etcd's client libraries do the same, so both kinds of client can share a lock.
class lock_request final : public waiting_call {
public:
  using waiting_call::waiting_call;

  /// Without a lease, the key gets a new one.
  void start(int64_t lease, std::string value);

private:
  void put_key(int64_t lease, std::string value);
  [[nodiscard]] range_query next_query() const override;
  void on_queue(const answer_origin& origin, const range_answer& queue) override;
  void on_abandoned() override;

  record own_; ///< The caller's key, without its value. It doesn't change once the wait has begun.
};

} // namespace kv
