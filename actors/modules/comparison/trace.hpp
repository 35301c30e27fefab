#pragma once

#include "actors/interfaces/traced_machine.hpp"
#include "actors/modules/common/machine_module.hpp"

namespace caucus::modules {

inline uint64_t extend_hash(uint64_t hash, std::string_view bytes) {
  return rng::mix(hash ^ records::checksum_of(bytes)) + bytes.size();
}

/// A running hash of what the handlers have produced, by which replicas and replays are compared
/// (ADR 0058). It has to come before each module that takes a part out of a change.
class trace final : public machine_module {
public:
  explicit trace(const machine_context& context) : context_{context} {}

  void prepare(change_set& change) override;
  void before_switch(const upgrades::version_terms* previous,
                     const upgrades::version_terms& next) override;

  /// Adds the hash of the elements that a command has written.
  void add_elements(uint64_t hash);
  void reset() {
    value = {};
    untraced_commands = 0;
  }

  machine_trace value;
  /// How many commands of a plain group pass before its state is added again. The highest value
  /// means never, because the state has been too large.
  uint32_t untraced_commands = 0;
  uint64_t probed_effects = 0; ///< A hash of the last handler's effects, if there is a probe.

private:
  const machine_context& context_;
};

} // namespace caucus::modules
