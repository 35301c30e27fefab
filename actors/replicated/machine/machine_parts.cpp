#include "actors/replicated/machine/machine_parts.hpp"

#include "actors/modules/changes/recent_changes.hpp"
#include "actors/modules/collections/collections.hpp"
#include "actors/modules/comparison/digests.hpp"
#include "actors/modules/control/control.hpp"
#include "actors/modules/exports/exports.hpp"
#include "actors/modules/feed/feed.hpp"
#include "actors/modules/imports/imports.hpp"
#include "actors/modules/inspection/inspection.hpp"
#include "actors/modules/keys/keyed_calls.hpp"
#include "actors/modules/maintenance/maintenance.hpp"
#include "actors/modules/outside_calls/outside_calls.hpp"
#include "actors/modules/states/single_state.hpp"

namespace caucus {

// The order decides which refusal a caller gets and what the trace has, so it is part of the rules
// by which a log replays. A new module goes to the end.
machine_parts::machine_parts(handler_table program, machine_listener listener, std::string group,
                             const modules::machine_context* committed)
  : context{std::move(program), std::move(listener), std::move(group), committed} {
  versions = all.add<modules::versions>(context, all);
  trace = all.add<modules::trace>(context);
  auto* crashes = all.add<modules::crashes>(context);
  pauses = all.add<modules::pauses>(context);
  dead_letters = all.add<modules::dead_letters>(context);
  effects = all.add<modules::pending_effects>(context, *dead_letters);
  if (context.shard) {
    collections = all.add<modules::collections>(context, *trace);
    states = named = all.add<modules::named_states>(context, all, *versions, *effects,
                                                    collections->elements, *crashes);
  } else {
    states = single = all.add<modules::single_state>(context, all, *versions, *effects, *trace);
  }
  // Commands pass through it, so it is made here. It joins the list later, so that its decisions
  // precede timers in an agenda. It has to come before `indexes`.
  auto workflows = context.shard && is_workflow(context.program)
                     ? context.program.model->make_workflow_module(context, all, *named, *pauses)
                     : nullptr;
  modules::command_target& target = workflows ? *workflows : *states;
  calls =
    all.add<modules::call_executor>(context, target, *states, *versions, *pauses, *effects, *trace);
  mail = all.add<modules::mail>(context, *calls, *versions, *pauses, *dead_letters);
  outside_calls = all.add<modules::outside_calls>(context, *mail, *dead_letters);
  timers = all.add<modules::timers>(context, *calls, *versions, *pauses, *effects, *dead_letters);
  all.add<modules::control>(context, target, *versions, *pauses, *mail, *timers, *crashes);
  if (workflows)
    all.adopt(std::move(workflows));
  if (context.shard) {
    indexes = all.add<modules::indexes>(context, *named, *calls);
    feed = all.add<modules::feed>(context);
    imports = all.add<modules::imports>(context, *named, collections->elements, *timers);
    exports = all.add<modules::exports>(context, all, *named, timers->table);
    all.add<modules::maintenance>(context, *indexes, collections->elements, feed->changes,
                                  imports->runs);
  }
  all.add<modules::keyed_calls>(context, *calls, *versions);
  changes = all.add<modules::recent_changes>(context, *states);
  digests = all.add<modules::digests>(context, *states);
  all.add<modules::inspection>(context, all, *states);
}

namespace {

error deferral_of(const modules::machine_context& context, std::string_view request,
                  const modules::call_deferred& why) {
  const auto call = call_envelope::parse(request);
  return context.deferral_of(call ? call->actor.value_or("") : "an actor", why.reason);
}

} // namespace

// The table also has the calls with a key, name or visitor.
apply_result machine_parts::execute(std::string_view command) try {
  context.due.reset();
  if (command == own_prefix)
    return shared_bytes{};
  return own_command_in(command) ? all.table().apply(command)
                                 : calls->execute(call_envelope::parse(command));
} catch (const modules::call_deferred& why) {
  return deferral_of(context, command, why);
}

apply_result machine_parts::evaluate(std::string_view query) const try {
  return own_command_in(query) ? all.table().query(query)
                               : calls->evaluate(call_envelope::parse(query));
} catch (const modules::call_deferred& why) {
  return deferral_of(context, query, why);
}

} // namespace caucus
