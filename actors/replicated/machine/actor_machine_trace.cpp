// Another part of actor_machine: the hashes by which replicas are compared (ADR 0058).

#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/replicated/machine/machine_services.hpp"

namespace caucus {

namespace {

uint64_t extend_hash(uint64_t hash, std::string_view bytes) {
  return rng::mix(hash ^ tables::checksum_of(bytes)) + bytes.size();
}

class probed_call {
public:
  explicit probed_call(handler_probe& probe) : probe_{probe} { probe_.enter(); }
  ~probed_call() { probe_.leave(); }
  probed_call(const probed_call&) = delete;
  probed_call& operator=(const probed_call&) = delete;

private:
  handler_probe& probe_;
};

} // namespace

void actor_machine::add_to_trace(std::string_view produced, effects& asked) {
  if (tells_.services && tells_.services->probe)
    probed_effects_ =
      extend_hash(0, messaging::encode(asked.asked(), asked.cancelled(), asked.messages()));
  if (!layout_)
    return;
  // Arguments are left out, because a new program may be unable to write their old versions.
  auto hash = extend_hash(trace_.hash, produced);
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
  trace_.hash = hash;
  trace_.is_comparable = trace_.is_comparable && terms_->unwritable.empty();
}

void actor_machine::add_elements_to_trace(uint64_t hash) {
  probed_effects_ += hash;
  if (layout_)
    trace_.hash += hash;
}

bool actor_machine::wants_final_snapshot() const noexcept {
  return depends_on_program_ && terms_ && terms_->unwritable.empty()
         && (trace_.is_comparable || terms_->scope.limits.empty());
}

result<std::string> actor_machine::execute_probed(const invocation& x) {
  depends_on_program_ = true;
  auto* probe = tells_.services ? tells_.services->probe.get() : nullptr;
  if (probe == nullptr || !tells_.version) // Self-persisting states have no version.
    return execute(x);
  const auto hash_state = [&] { return extend_hash(0, stored_state(x.actor).value_or("")); };
  auto input = extend_hash(extend_hash(hash_state(), group_), x.arguments);
  for (const auto part :
       {last_.index.value(), last_.term.value(), static_cast<uint64_t>(last_.wall_ns), x.position,
        effects_.next_id(), uint64_t{std::hash<const handler_row*>{}(x.row)}})
    input = rng::mix(input + part);
  probed_effects_ = 0;
  auto reply = [&] {
    const probed_call running{*probe};
    return execute(x);
  }();
  if (trace_.is_comparable)
    probe->record({.group = group_,
                   .actor = x.actor,
                   .message = x.row->name,
                   .input = input,
                   .state = hash_state(),
                   .effects = probed_effects_,
                   .result = reply ? extend_hash(0, *reply) : 0,
                   .is_replay = last_.is_replay});
  return reply;
}

} // namespace caucus
