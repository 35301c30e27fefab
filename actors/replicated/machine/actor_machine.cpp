#include "actors/replicated/machine/actor_machine.hpp"

#include "actors/modules/calls/call_executor.hpp"
#include "actors/modules/changes/recent_changes.hpp"
#include "actors/modules/common/late_calls.hpp"
#include "actors/modules/comparison/digests.hpp"
#include "actors/modules/exports/exports.hpp"
#include "actors/replicated/machine/group_snapshot.hpp"
#include "actors/replicated/machine/shard_draft.hpp"
#include "actors/replicated/machine/shard_snapshot.hpp"
#include "actors/replicated/machine/snapshot_sections.hpp"

namespace caucus {

actor_machine::actor_machine(handler_table table, machine_listener listener, std::string group)
  : parts_{
    std::make_unique<machine_parts>(std::move(table), std::move(listener), std::move(group))} {
  publish();
}

actor_machine::~actor_machine() = default;

apply_result actor_machine::apply(const apply_context& entry, const shared_bytes& command) {
  const auto previous = std::exchange(parts_->context.now, entry).index;
  const auto bytes = command.view();
  const auto id = own_command_in(bytes);
  auto reply = parts_->execute(bytes);
  if (bytes != own_prefix)
    publish();
  // Otherwise comparing would go on by itself.
  if (id != commands::compare && parts_->digests->is_due(previous))
    parts_->digests->report(digest());
  return reply;
}

void actor_machine::skip(const shared_bytes& command) {
  parts_->all.table().skip(command.view());
  publish();
}

void actor_machine::pass(const apply_context& entry) {
  parts_->context.now = entry;
  parts_->changes->forget();
}

apply_result actor_machine::query(const shared_bytes& question) const {
  return parts_->evaluate(question.view());
}

std::optional<shared_bytes> actor_machine::heard_as(const shared_bytes& command) const {
  const auto& context = parts_->context;
  if (context.shard || !own_command_in(command.view()))
    return command;
  if (!parts_->calls->has_run_command())
    return std::nullopt;
  const auto call =
    context.due ? call_envelope{.message = context.program.find_command(context.due->name)->id,
                                .arguments = context.due->arguments}
                : call_envelope::parse(command.view());
  return call ? std::optional{shared_bytes::copy_of(call->bare().encode())} : std::nullopt;
}

void actor_machine::publish() {
  auto& context = parts_->context;
  if (!context.listener.services)
    return;
  if (!has_records_section(*parts_)) { // Most plain groups never need a gauge.
    context.gauge.reset();
    return;
  }
  if (!context.gauge) {
    context.gauge = context.listener.services->board->add(context.group, context.shard.has_value());
    context.gauge->next_due_ns = context.announced_ns;
  }
  auto& gauge = *context.gauge;
  gauge.memory_bytes.store(context.table.memory_bytes(), std::memory_order_relaxed);
  gauge.file_bytes.store(context.table.file_bytes(), std::memory_order_relaxed);
  parts_->all.publish(gauge);
}

uint64_t actor_machine::digest() const {
  return parts_->context.shard ? digest_of_shard(*parts_) : digest_of_group(*parts_);
}

records::record_table& actor_machine::records() noexcept { return parts_->context.table; }

void actor_machine::save_heads(persistence::saved_state& into) const {
  save_shard_heads(*parts_, into);
}

void actor_machine::note_snapshot() const {
  auto& bytes = parts_->context.snapshot_bytes;
  bytes = {parts_->context.table.bytes(), bytes.front()};
}

std::unique_ptr<snapshot_view> actor_machine::take_view() const {
  note_snapshot();
  return parts_->context.shard ? take_shard_view(*parts_) : take_group_view(*parts_);
}

result<void> actor_machine::restore(snapshot_source& from) {
  auto& context = parts_->context;
  if (auto done = context.shard ? restore_shard(*parts_, from) : restore_group(*parts_, from);
      !done)
    return done;
  context.depends_on_program = false;
  context.snapshot_bytes.fill(context.table.bytes());
  parts_->all.for_each(&modules::machine_module::on_restore);
  context.announce(0);
  publish();
  return {};
}

std::optional<index_t> actor_machine::applied_index() const {
  return parts_->states->applied_index();
}

std::string actor_machine::describe() const { return parts_->states->describe(); }

const machine_trace* actor_machine::trace() const noexcept {
  return parts_->context.layout ? &parts_->trace->value : nullptr;
}

bool actor_machine::wants_final_snapshot() const noexcept {
  const auto& terms = parts_->context.terms;
  return parts_->context.depends_on_program && terms && terms->unwritable.empty()
         && (parts_->trace->value.is_comparable || terms->scope.limits.empty());
}

std::string actor_machine::describe_call(const shared_bytes& command, uint64_t position) const {
  const auto call = call_envelope::parse(command.view());
  if (!call)
    return parts_->all.table().describe(command.view(), position);
  const auto* row = parts_->context.program.find(call->message);
  return row != nullptr ? row->name + " for " + parts_->context.path_of(call->actor.value_or(""))
                        : "";
}

bool actor_machine::is_self_persisting() const noexcept {
  return parts_->context.is_self_persisting();
}

void actor_machine::set_guard(call_guard* guard) noexcept { parts_->calls->set_guard(guard); }

void actor_machine::set_memory_waker(const std::function<void()>& wake) {
  parts_->context.memory_waker = wake;
  parts_->context.table.set_waker(wake);
}

void actor_machine::release_memory() {
  parts_->context.table.release_memory();
  parts_->all.for_each(&modules::machine_module::release_memory);
  publish();
}

bool actor_machine::has_copies() const noexcept { return parts_->exports->exporter.has_copies(); }

void actor_machine::drop_unused_copies() { parts_->exports->exporter.drop_unused_copies(); }

bool actor_machine::has_shrunk() const noexcept { return parts_->context.has_shrunk(); }

outcomes::outcome_machine* actor_machine::as_shard() noexcept {
  return parts_->context.shard ? this : nullptr;
}

bool actor_machine::has_changed_over() const noexcept { return parts_->chain.last != 0; }

uint64_t actor_machine::predecessor() const noexcept {
  return has_changed_over() ? parts_->chain.last : rng::mix(parts_->context.now.index.value()) | 1;
}

actor_machine::copied actor_machine::copy(const apply_context& entry,
                                          const outcomes::outcome_entry& next) {
  parts_->context.now = entry;
  parts_->context.is_copying = true;
  std::string joined;
  const auto whole = parts_->chain.add(next, joined);
  auto done = whole ? copy_outcome(*parts_, *whole) : copied{shared_bytes{}};
  publish();
  return done;
}

std::shared_ptr<outcomes::draft> actor_machine::make_draft() const {
  return std::make_shared<shard_draft>(*parts_);
}

std::shared_ptr<outcomes::handler_watch> actor_machine::watch() const {
  const auto& late = parts_->context.late;
  return {late, &late->watch};
}

machine_factory make_machine(const handler_table& table, machine_listener tells,
                             const std::string& actor) {
  return [table, tells = std::move(tells), actor] {
    return std::make_unique<actor_machine>(table, tells, actor);
  };
}

} // namespace caucus
