#pragma once

#include "apps/kv/locks/waiting_call.hpp"

namespace kv {

/// One call of Observe. It sends the leader's key, and again whenever the leader or its value
/// changes.
class election_observer final : public waiting_call {
public:
  using waiting_call::waiting_call;

  void start() { begin_waiting(); }

private:
  [[nodiscard]] range_query next_query() const override;
  void on_queue(const answer_origin& origin, const range_answer& queue) override;
  void send(const answer_origin& origin, int64_t revision, const record& leader);
};

} // namespace kv
