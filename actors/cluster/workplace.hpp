#pragma once

#include "actors/cluster/switchboard.hpp"

namespace caucus::cluster {

/// What the parts of the steward share. They all live on its runner, which has a thread of its own.
struct workplace {
  node_context& node;
  replica_host& host;
  runner_ptr runner;
  runner_ptr calls_runner;
  switchboard calls{node, host, calls_runner};
  directory_copy copy{};

  [[nodiscard]] uint64_t self() const { return node.options.id.value(); }
  [[nodiscard]] int64_t now_ns() const { return runner->now_ns(); }
  [[nodiscard]] int64_t timeouts_ns(int64_t count) const {
    return count * node.election_timeout_ns();
  }

  /// At the group's own moment: commands would wait behind the work for all groups at once.
  void within_tick(const std::string& group, std::function<void()> run) const {
    runner->after(
      std::chrono::milliseconds{hash_group(group, 0).value() / 2 % node.options.tick_ms},
      std::move(run));
  }

  /// Calls a node; `done` runs on the steward's runner.
  template <class Answer>
  void ask(uint64_t to, const call& x, const callback<Answer>& done) {
    calls_runner->post([this, to, x, done] {
      calls.place(to, x, timeouts_ns(3), [this, done](const result<call_answer>& told) {
        const auto* value = told ? std::get_if<Answer>(&*told) : nullptr;
        const auto answer = value != nullptr ? result<Answer>{*value}
                            : told ? error{errc::malformed, "the answer is one to something else"}
                                   : told.reason();
        runner->post([done, answer] { done(answer); });
      });
    });
  }
};

} // namespace caucus::cluster
