#include "actors/modules/comparison/trace.hpp"

#include "actors/modules/common/due_time.hpp"

namespace caucus::modules {

void trace::prepare(change_set& change) {
  if (context_.draft) // Replicas compare their records instead.
    return;
  auto& asked = change.asked;
  if (context_.listener.services && context_.listener.services->probe)
    probed_effects =
      extend_hash(0, messaging::encode(asked.asked(), asked.cancelled(), asked.messages()));
  if (!context_.layout)
    return;
  // Arguments are left out, because a new program may be unable to write their old versions.
  auto hash = extend_hash(value.hash, change.traced);
  for (const auto& x : asked.asked())
    hash = extend_hash(hash + static_cast<uint64_t>(due_ns_of(x)), x.to);
  for (const auto& x : asked.messages())
    hash = extend_hash(extend_hash(hash, x.kind), x.name);
  for (const auto& x : asked.timer_namings())
    if (x.id != 0) // Before a switch, only the new program cancels its new timers.
      hash = extend_hash(hash + static_cast<uint64_t>(x.period_ns), x.name);
  for (const auto id : asked.cancelled())
    if (id != 0) // The id of an effect that was dropped before a switch.
      hash = rng::mix(hash + id);
  value.hash = hash;
  value.is_comparable = value.is_comparable && context_.terms->unwritable.empty();
}

void trace::add_elements(uint64_t hash) {
  probed_effects += hash;
  if (context_.layout)
    value.hash += hash;
}

void trace::before_switch(const upgrades::version_terms* previous,
                          const upgrades::version_terms& next) {
  if (previous != nullptr && previous->record.program.types != next.record.program.types)
    reset(); // All replicas are comparable again.
}

} // namespace caucus::modules
