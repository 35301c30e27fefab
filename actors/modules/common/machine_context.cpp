#include "actors/modules/common/machine_context.hpp"

namespace caucus::modules {

namespace {

std::optional<shard_id> find_shard(const handler_table& program, const std::string& group) {
  const auto shard = program.is_sharded ? parse_shard_name(group) : std::nullopt;
  if (program.is_sharded && !shard)
    throw std::invalid_argument{"it is a placed group, but this program offers its kind as named "
                                "actors: use offer, not offer_actors"};
  return shard;
}

} // namespace

machine_context::machine_context(handler_table table, machine_listener node, std::string name)
  : program{std::move(table)},
    listener{std::move(node)},
    group{std::move(name)},
    shard{find_shard(program, group)},
    kind{shard ? kind_of(group) : ""},
    records{listener.services ? listener.services->scratch : nullptr, !shard} {}

messaging::envelope machine_context::to_itself(std::string_view actor,
                                               handlers::encoded_message content) const {
  const std::string name{public_name(actor)};
  return {{kind, name, std::move(content)}, kind, name};
}

std::optional<error> machine_context::refusal_before_layout() const {
  if (layout)
    return std::nullopt;
  return error{errc::rejected_by_machine,
               is_self_persisting()
                 ? "an actor that keeps its own state (applied_index) can't be paused or erased"
                 : "the group hasn't recorded its program yet (see caucus kinds)"};
}

std::optional<error> machine_context::refusal_of_messages() const {
  if (!is_self_persisting())
    return std::nullopt;
  return error{errc::rejected_by_machine,
               "an actor that keeps its own state (applied_index) takes no messages"};
}

void machine_context::announce(int64_t due_ns) {
  if (!layout || due_ns >= announced_ns)
    return;
  announced_ns = due_ns;
  if (gauge)
    gauge->next_due_ns = std::min(gauge->next_due_ns.load(), due_ns);
  if (listener.on_agenda)
    listener.on_agenda(due_ns);
}

void machine_context::warn(std::string line) const {
  if (!now.is_replay && listener.on_warning)
    listener.on_warning(std::move(line));
}

bool machine_context::take_turn_to_warn(int64_t& next_ns) const {
  constexpr int64_t interval_ns = 10'000'000'000;
  if (now.is_replay || now.wall_ns < next_ns)
    return false;
  next_ns = now.wall_ns + interval_ns;
  return true;
}

} // namespace caucus::modules
