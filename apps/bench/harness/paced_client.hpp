#pragma once

#include "apps/bench/harness/load_run.hpp"
#include "base/rng.hpp"

#include <caf/event_based_actor.hpp>

#include <chrono>
#include <memory>

namespace caucus::bench {

/// A client with one command outstanding. By a pace it asks when the next is due, and what an
/// answer that is late holds up counts from when it was due. Lives on the application's scheduler.
class paced_client : public caf::event_based_actor {
public:
  paced_client(caf::actor_config& cfg, std::shared_ptr<load_run> run, uint64_t seed);

  caf::behavior make_behavior() override;

protected:
  /// Sends a command; then comes one of the two below.
  virtual void send_command() = 0;
  void on_answer();
  void on_failure(const std::string& what);

  [[nodiscard]] size_t payload_bytes() const noexcept { return run_->payload_bytes(); }
  rng& random() noexcept { return random_; }

private:
  void ask();
  void ask_next();

  std::shared_ptr<load_run> run_;
  rng random_;
  std::chrono::steady_clock::time_point asked_;
  std::chrono::steady_clock::time_point due_; ///< By the pace.
};

} // namespace caucus::bench
