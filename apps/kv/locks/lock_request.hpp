#pragma once

#include "apps/kv/locks/waiting_call.hpp"

namespace kv {

/// One call of Lock or Campaign. It puts the key `NAME/LEASE`, and waits until no older key has
/// that prefix. etcd's client libraries do the same, so both kinds of client can share a lock.
class lock_request final : public waiting_call {
public:
  /// Makes the response from the header's revision and the caller's key.
  using encoder = std::function<std::string(const answer_origin&, int64_t, const record&)>;

  lock_request(api_backend backend, rpc::call_ptr call, std::string name, encoder encode)
    : waiting_call{std::move(backend), std::move(call)},
      name_{std::move(name)},
      encode_{std::move(encode)} {}

  /// Without a lease, the key gets a new one.
  void start(int64_t lease, std::string value);

private:
  void put_key(int64_t lease, std::string value);
  void read_keys() override;
  void on_queue(const answer_origin& origin, const range_answer& queue);
  void on_abandoned() override;

  const std::string name_;
  const encoder encode_;
  record own_; ///< The caller's key, without its value. It doesn't change once the wait has begun.
};

} // namespace kv
