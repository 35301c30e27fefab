// Another part of actor_machine: the version of the program that the group runs (ADR 0043).

#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/replicated/machine/request_parts.hpp"
#include "actors/shards/shard_names.hpp"
#include "actors/upgrades/atom_spellings.hpp"

namespace caucus {

namespace {

error refusal_until_switch(const std::string& what) {
  return {errc::rejected_by_machine,
          "the version that this actor runs doesn't have " + what
            + "; a new version begins once all nodes run it (see caucus kinds)"};
}

} // namespace

upgrades::group_version* actor_machine::version() const {
  if (!version_)
    version_ = upgrades::program_registry::open_alone(table_);
  return version_.get();
}

apply_result actor_machine::apply_switch(const upgrades::version_record& next) {
  if (version() == nullptr)
    return error{errc::rejected_by_machine,
                 "an actor that keeps its own state (applied_index) has no versions"};
  if (terms_ && !upgrades::supersedes(next, terms_->record))
    return shared_bytes{};
  auto terms = version_->switch_to(next);
  if (!terms)
    throw outdated_program{terms.reason().what};
  // What the log has before its first record, this program may have executed with all its fields.
  const auto before = terms_ ? terms_ : *terms;
  if (before->limits_state)
    reset_new_fields(before->scope.limits, !terms_);
  if (before->record.program.types != next.program.types) { // All replicas are comparable again.
    trace_ = {};
    untraced_commands_ = 0;
  }
  terms_ = *std::move(terms);
  on_version_change();
  return shared_bytes{};
}

apply_result actor_machine::apply_layout(std::string_view command) {
  auto [record, layout] = read_own<std::pair<upgrades::version_record, std::string>>(command);
  if (auto switched = apply_switch(record); !switched)
    return switched;
  if (layout.empty() || record != terms_->record)
    layout = layout_ ? *layout_ : "";
  auto accepted = version_->accept_layout(std::move(layout));
  if (!accepted)
    throw outdated_program{accepted.reason().what};
  depends_on_program_ = depends_on_program_ || layout_; // The old layout may be refused.
  if (!std::exchange(layout_, *std::move(accepted))) {
    move_timers_into_table();
    if (table_.is_sharded)
      messages().set_opens_lanes(true);
    announce(0);
  }
  return shared_bytes{};
}

std::string actor_machine::save_layout() const {
  return layout_
           ? messaging::encode(*layout_, trace_.hash, trace_.is_comparable, untraced_commands_)
           : "";
}

result<void> actor_machine::restore_layout(std::string_view saved) {
  layout_.reset();
  trace_ = {};
  untraced_commands_ = 0;
  if (table_.is_sharded)
    messages().set_opens_lanes(!saved.empty());
  if (saved.empty())
    return {};
  std::string layout;
  if (!terms_
      || archive_reader{saved}(layout, trace_.hash, trace_.is_comparable, untraced_commands_))
    return error{errc::malformed, "its layout doesn't decode"};
  auto accepted = version_->accept_layout(std::move(layout));
  if (!accepted)
    return accepted.reason();
  layout_ = *std::move(accepted);
  return {};
}

void actor_machine::look_for_discarded_write(const void* state, std::string_view stored) const {
  // A replayed command was executed by the old program, which has no such field to lose.
  if (!terms_ || !terms_->limits_state || last_.is_replay || version_->has_discarded_write())
    return;
  std::string written;
  conversion kept;
  if (!table_.state.save(state, written, nullptr, nullptr) && !table_.state.convert(stored, kept)
      && written != kept.bytes)
    version_->note_discarded_write();
}

result<void> actor_machine::restore_version(const upgrades::version_record& record) {
  terms_.reset();
  if (record.serial != 0 ? version() != nullptr : version_ != nullptr) {
    auto terms = version_->switch_to(record);
    if (!terms)
      return terms.reason();
    if (record.serial != 0)
      terms_ = *std::move(terms);
  }
  on_version_change();
  return {};
}

std::optional<error> actor_machine::refusal_of_new(uint32_t message, std::string_view name) const {
  if (!terms_ || terms_->takes(message))
    return std::nullopt;
  // Before feature level 12, a message in the other spelling was refused, and so is its replay.
  if (terms_->respelled.contains(message) && layout_)
    return std::nullopt;
  const auto* row = table_.find(message);
  return refusal_until_switch(!name.empty()    ? std::string{name}
                              : row != nullptr ? row->name
                                               : "this message");
}

std::optional<error> actor_machine::refusal_of_arguments(const invocation& x) const {
  return terms_ && terms_->are_newer(*x.row, x.arguments)
           ? std::optional{refusal_until_switch("this version of the arguments of " + x.row->name)}
           : std::nullopt;
}

result<std::string> actor_machine::run_in_version(const invocation& x) {
  if (terms_ && !terms_->scope.limits.empty())
    if (auto refused = refusal_of_arguments(x))
      return *std::move(refused);
  try {
    return call_handler(x);
  } catch (const unreadable_command&) { // No handler has run. Newer programs have refused it above.
    if (auto refused = refusal_of_arguments(x))
      return *std::move(refused);
    throw;
  }
}

void actor_machine::use_recorded_spellings(effects& asked) const {
  if (terms_->respelled.empty() && terms_->respelled_sent.empty())
    return;
  const auto respell = [](std::string& name, const std::set<uint32_t>& ids) {
    if (ids.contains(handlers::hash_of(name)))
      name = upgrades::other_spelling(name);
  };
  for (auto& x : asked.asked())
    respell(x.message, x.kind == effect::kind::send ? terms_->respelled_sent : terms_->respelled);
  for (auto& x : asked.messages()) {
    respell(x.content.name, terms_->respelled_sent);
    respell(x.on_result.name, terms_->respelled);
    respell(x.on_error.name, terms_->respelled);
  }
}

std::optional<shared_bytes> actor_machine::in_other_spelling(std::string_view request) const {
  const auto parts = layout_ ? request_parts::of(request) : std::nullopt;
  const auto* row = parts ? table_.find(parts->message) : nullptr;
  if (row == nullptr)
    return std::nullopt;
  const auto other = parts->message == row->id ? upgrades::other_id(row->name) : row->id;
  if (table_.find(other) != row)
    return std::nullopt;
  return shared_bytes::copy_of(std::string{request}.replace(
    parts->head.size() - sizeof other, sizeof other, messaging::encode(other)));
}

void actor_machine::drop_new_messages(effects& asked) const {
  const auto& scope = terms_->scope;
  if (scope.new_handlers.empty() && scope.new_sent.empty())
    return;
  const auto kind = kind_of(group_);
  bool has_dropped = asked.has_dropped();
  const auto is_new = [&](const handlers::addressed_message& x) {
    const auto id = handlers::hash_of(x.content.name);
    const bool is_for_own_kind = x.kind.empty() ? kind_of(x.name) == kind : x.kind == kind;
    return scope.new_sent.contains(id) || (is_for_own_kind && scope.new_handlers.contains(id));
  };
  has_dropped |= std::erase_if(asked.messages(), is_new) != 0;
  for (auto& x : asked.messages())
    for (auto* answer : {&x.on_result, &x.on_error})
      if (scope.new_handlers.contains(handlers::hash_of(answer->name))) {
        *answer = {};
        has_dropped = true;
      }
  if (has_dropped)
    version_->note_dropped_effect();
}

std::optional<shared_bytes> actor_machine::as_before_switch(std::string_view request) const {
  if (!terms_ || terms_->record.earlier_types.empty())
    return std::nullopt;
  auto limits = terms_->record.earlier_types;
  limits.insert(terms_->scope.limits.begin(), terms_->scope.limits.end());
  return convert_request(table_.rows, request, limits);
}

apply_result actor_machine::convert_result(std::string_view query) const {
  const auto asked = read_own<result_conversion>(query);
  const auto* row = table_.find(asked.message);
  conversion older{.limits = asked.known, .bytes = asked.result.substr(0, 1)};
  if (row == nullptr || row->versioned_result.convert == nullptr || asked.result.empty()
      || row->versioned_result.convert(std::string_view{asked.result}.substr(1), older))
    return error{errc::rejected_by_machine, "this node's program can't read the result"};
  return shared_bytes::copy_of(older.bytes);
}

} // namespace caucus
