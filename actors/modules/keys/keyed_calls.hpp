#pragma once

#include "actors/modules/calls/call_executor.hpp"
#include "actors/modules/keys/idempotency_keys.hpp"

namespace caucus::modules {

/// Executes a command with an idempotency key once, and gives its repetitions the first result.
class keyed_calls final : public machine_module {
public:
  keyed_calls(machine_context& context, call_executor& calls, const versions& version)
    : context_{context}, calls_{calls}, versions_{version} {}

  void declare(command_table& table) override;
  int64_t add_to_agenda(agenda& due, const agenda_query& asked) override;

private:
  apply_result execute(std::string_view command);

  machine_context& context_;
  call_executor& calls_;
  const versions& versions_;
  messaging::idempotency_keys keys_{context_.records};
};

} // namespace caucus::modules
