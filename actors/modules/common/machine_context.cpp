#include "actors/modules/common/machine_context.hpp"
#include "actors/modules/common/late_calls.hpp"
#include <cstdlib>

namespace caucus::modules {

namespace {

uint64_t draw_secret() noexcept {
  uint64_t number = 0;
  ::arc4random_buf(&number, sizeof number);
  return number;
}

std::optional<shard_id> find_shard(const handler_table& program, const std::string& group) {
  const auto shard = program.is_sharded ? parse_shard_name(group) : std::nullopt;
  if (program.is_sharded && !shard)
    throw std::invalid_argument{"it is a placed group, but this program offers its kind as named "
                                "actors: use offer, not offer_actors"};
  return shard;
}

} // namespace

machine_context::machine_context(handler_table handlers, machine_listener node, std::string name,
                                 const machine_context* committed)
  : program{std::move(handlers)},
    listener{std::move(node)},
    group{std::move(name)},
    shard{find_shard(program, group)},
    kind{shard ? kind_of(group) : ""},
    table{listener.services && committed == nullptr ? listener.services->records : nullptr},
    draft{committed != nullptr ? std::make_unique<records::draft_table>(committed->table)
                               : nullptr},
    records{draft ? *draft : static_cast<records::record_store&>(table)},
    late{committed != nullptr ? committed->late
         : shard              ? std::make_shared<late_calls>()
                              : nullptr} {}

error machine_context::deferral_of(std::string_view actor, std::string_view reason) const {
  return {errc::call_deferred, (path_of(actor) + " has to wait, because ").append(reason)};
}

void machine_context::set_random_source(context& of) const {
  if (!is_simulated())
    of.set_random_source(draw_secret);
}

std::shared_ptr<void> machine_context::report_late(std::string_view actor,
                                                   const std::string& message) const {
  const auto& host = late->watch.connected();
  const auto running_ms = [now_ns = host.now_ns, since_ns = host.now_ns()] {
    return (now_ns() - since_ns) / 1'000'000;
  };
  return std::make_shared<std::array<std::shared_ptr<void>, 2>>(
    std::array{host.hold_node(), listener.services ? listener.services->board->add_slow_call(
                                   {path_of(actor), message, running_ms})
                                                   : nullptr});
}

uint64_t machine_context::draw_random() {
  if (!is_simulated())
    return draw_secret();
  return rng::mix(records::digest_of(group, messaging::encode(now.index.value(), now.wall_ns))
                  + ++simulated_draws_);
}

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
