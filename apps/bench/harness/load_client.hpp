#pragma once

#include "apps/bench/harness/paced_client.hpp"
#include "caucus/messages.hpp"

namespace caucus::bench {

/// Sends commands through the group's public handle, each with fresh random bytes, each answer
/// checked against them.
class load_client final : public paced_client {
public:
  load_client(caf::actor_config& cfg, std::shared_ptr<load_run> run, group_actor group,
              uint64_t seed)
    : paced_client{cfg, std::move(run), seed}, group_{std::move(group)} {}

  const char* name() const override { return "load_client"; }

private:
  void send_command() override;
  void on_outcome(const outcome& answer);

  group_actor group_;
  uint32_t expected_ = 0; ///< Fingerprint of the command outstanding.
};

} // namespace caucus::bench
