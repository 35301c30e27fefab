#pragma once

#include "apps/kv/locks/waiting_call.hpp"

namespace kv {

/// One call of Observe. It sends the leader's key, and again whenever the leader or its value
/// changes.
class election_observer final : public waiting_call {
public:
  /// Makes a message from the header's revision and the leader's key.
  using encoder = std::function<std::string(const answer_origin&, int64_t, const record&)>;

  election_observer(api_backend backend, rpc::call_ptr call, std::string name, encoder encode)
    : waiting_call{std::move(backend), std::move(call)},
      name_{std::move(name)},
      encode_{std::move(encode)} {}

  void start() { begin_waiting(); }

private:
  void read_keys() override;
  void on_queue(const answer_origin& origin, const range_answer& queue);
  void send(const answer_origin& origin, int64_t revision, const record& leader);

  const std::string name_;
  const encoder encode_;
};

} // namespace kv
