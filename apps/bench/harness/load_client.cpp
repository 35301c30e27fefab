#include "apps/bench/harness/load_client.hpp"

#include "apps/bench/harness/bench_machine.hpp"
#include "apps/bench/harness/payloads.hpp"

namespace caucus::bench {

void load_client::send_command() {
  auto payload = random_bytes(random(), payload_bytes());
  expected_ = fingerprint(payload.span());
  // No timeout of CAF's: the group answers every command by its own `proposal-timeout-ms`.
  request(group_, caf::infinite, command{.payload = std::move(payload)})
    .then([this](const outcome& answer) { on_outcome(answer); },
          [this](const caf::error& broken) { on_failure(to_string(broken)); });
}

void load_client::on_outcome(const outcome& answer) {
  if (answer.kind != outcome_kind::committed) {
    on_failure(std::string{to_string(answer.reason)} + " " + answer.detail);
    return;
  }
  if (!bench_machine::answers(answer.reply, expected_)) {
    on_failure("the reply doesn't belong to the command that was sent");
    return;
  }
  on_answer();
}

} // namespace caucus::bench
