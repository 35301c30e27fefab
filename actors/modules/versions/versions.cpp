#include "actors/modules/versions/versions.hpp"

#include "actors/call/envelope.hpp"
#include "actors/modules/versions/conversion.hpp"
#include "actors/upgrades/atom_spellings.hpp"

namespace caucus::modules {

namespace {

error refusal_until_switch(const std::string& what) {
  return {errc::rejected_by_machine,
          "the version that this actor runs doesn't have " + what
            + "; a new version begins once all nodes run it (see caucus kinds)"};
}

} // namespace

void versions::declare(command_table& table) {
  using upgrades::version_record;
  table.add_command<version_record>(commands::switch_version,
                                    [this](const auto& x) { return switch_to(x); });
  table.add_command<std::pair<version_record, std::string>>(
    commands::record_layout,
    [this](auto x) { return record_layout(x.first, std::move(x.second)); });
  table.add_query(commands::group_version,
                  [this] { return context_.terms ? context_.terms->record.serial : 0; });
  table.add_query(commands::program_types, [this] {
    return version() != nullptr ? version_->program().types : type_versions{};
  });
  table.add_query<result_conversion>(commands::convert_result,
                                     [this](const auto& x) { return convert_result(x); });
}

void versions::declare_copies(copy_table& table) {
  using logged_version = std::pair<upgrades::version_record, std::optional<std::string>>;
  const auto take = [this]() -> std::optional<logged_version> {
    if (!std::exchange(has_changed_, false))
      return std::nullopt;
    return logged_version{context_.terms->record,
                          context_.layout ? std::optional{*context_.layout} : std::nullopt};
  };
  table.add_changes(heads::version, take,
                    [this](logged_version x) { copy_version(x.first, std::move(x.second)); });
}

void versions::copy_version(const upgrades::version_record& record,
                            std::optional<std::string> layout) {
  auto done =
    context_.terms && context_.terms->record == record ? result<void>{} : restore_version(record);
  if (done && layout)
    done = restore_layout(*std::move(layout));
  if (!done)
    throw outdated_program{done.reason().what};
}

upgrades::group_version* versions::version() {
  if (!version_)
    version_ = upgrades::program_registry::open_alone(context_.program);
  return version_.get();
}

result<void> versions::switch_to(const upgrades::version_record& next) {
  if (version() == nullptr)
    return error{errc::rejected_by_machine,
                 "an actor that keeps its own state (applied_index) has no versions"};
  if (context_.terms && !upgrades::supersedes(next, context_.terms->record))
    return {};
  // A draft may be dropped, so the node learns nothing from it.
  auto terms = context_.draft ? version_->terms_of(next) : version_->switch_to(next);
  if (!terms)
    throw outdated_program{terms.reason().what};
  all_.for_each(&machine_module::before_switch, context_.terms.get(), **terms);
  context_.terms = *std::move(terms);
  has_changed_ = true;
  all_.for_each(&machine_module::on_version_change);
  context_.announce(0); // Actors may have waited for it.
  return {};
}

result<void> versions::record_layout(const upgrades::version_record& record, std::string layout) {
  if (auto switched = switch_to(record); !switched)
    return switched;
  if (layout.empty() || record != context_.terms->record)
    layout = context_.layout ? *context_.layout : "";
  auto accepted = context_.draft ? version_->check_layout(std::move(layout))
                                 : version_->accept_layout(std::move(layout));
  if (!accepted)
    throw outdated_program{accepted.reason().what};
  has_changed_ = true;
  if (std::exchange(context_.layout, *std::move(accepted))) {
    context_.depends_on_program = true; // The next program may refuse the old layout.
    return {};
  }
  all_.for_each(&machine_module::on_first_layout);
  context_.announce(0);
  return {};
}

result<void> versions::restore_version(const upgrades::version_record& record) {
  context_.terms.reset();
  if (record.serial != 0 ? version() != nullptr : version_ != nullptr) {
    auto terms = version_->switch_to(record);
    if (!terms)
      return terms.reason();
    if (record.serial != 0)
      context_.terms = *std::move(terms);
  }
  all_.for_each(&machine_module::on_version_change);
  return {};
}

result<void> versions::restore_layout(std::string layout) {
  auto accepted = version_->accept_layout(std::move(layout));
  if (!accepted)
    return accepted.reason();
  context_.layout = *std::move(accepted);
  return {};
}

std::optional<error> versions::refusal_of_new(uint32_t message, std::string_view name) const {
  const auto& terms = context_.terms;
  if (!terms || terms->takes(message))
    return std::nullopt;
  // Before feature level 12, a message in the other spelling was refused, and so is its replay.
  if (terms->respelled.contains(message) && context_.layout)
    return std::nullopt;
  const auto* row = context_.program.find(message);
  return refusal_until_switch(!name.empty()    ? std::string{name}
                              : row != nullptr ? row->name
                                               : "this message");
}

void versions::defer(const std::string& lost, bool can_old_program_run_it) const {
  if (version_)
    version_->note_waiting_call(can_old_program_run_it);
  throw call_deferred{wait_cause::upgrade,
                      "the version that it runs can't hold " + lost
                        + "; a new version begins once all nodes run it (see caucus kinds)"};
}

std::optional<error> versions::refusal_of_arguments(const invocation& x) const {
  if (!context_.terms || !context_.terms->are_newer(*x.row, x.arguments))
    return std::nullopt;
  if (context_.draft && x.is_from_outside)
    defer("the arguments of " + x.row->name, false);
  return refusal_until_switch("this version of the arguments of " + x.row->name);
}

void versions::check_messages(effects& asked) const {
  const auto check = [this](const std::string& name) {
    if (context_.program.find_command(name) == nullptr)
      throw std::logic_error{"it asks to be sent " + name
                             + ", which isn't a command of its interface"};
  };
  for (const auto& x : asked.asked())
    if (x.kind != effect::kind::send)
      check(x.message);
  for (const auto& x : asked.messages())
    for (const auto* answer : {&x.on_result, &x.on_error})
      if (!answer->name.empty())
        check(answer->name);
  if (!context_.terms
      || (asked.asked().empty() && asked.messages().empty() && !asked.has_dropped()))
    return;
  if (drop_new_messages(asked) || asked.has_dropped()) {
    if (context_.draft)
      defer("a message, timer or request of this call", true);
    version_->note_dropped_effect();
  }
  use_recorded_spellings(asked);
}

bool versions::drop_new_messages(effects& asked) const {
  const auto& scope = context_.terms->scope;
  if (scope.new_handlers.empty() && scope.new_sent.empty())
    return false;
  const auto kind = kind_of(context_.group);

  const auto is_new = [&](const handlers::addressed_message& x) {
    const auto id = handlers::hash_of(x.content.name);
    const bool is_for_own_kind = x.kind.empty() ? kind_of(x.name) == kind : x.kind == kind;
    return scope.new_sent.contains(id) || (is_for_own_kind && scope.new_handlers.contains(id));
  };
  bool has_dropped = std::erase_if(asked.messages(), is_new) != 0;
  for (auto& x : asked.messages())
    for (auto* answer : {&x.on_result, &x.on_error})
      if (scope.new_handlers.contains(handlers::hash_of(answer->name))) {
        *answer = {};
        has_dropped = true;
      }
  return has_dropped;
}

void versions::use_recorded_spellings(effects& asked) const {
  const auto& terms = *context_.terms;
  if (terms.respelled.empty() && terms.respelled_sent.empty())
    return;
  const auto respell = [](std::string& name, const std::set<uint32_t>& ids) {
    if (ids.contains(handlers::hash_of(name)))
      name = upgrades::other_spelling(name);
  };
  for (auto& x : asked.asked())
    respell(x.message, x.kind == effect::kind::send ? terms.respelled_sent : terms.respelled);
  for (auto& x : asked.messages()) {
    respell(x.content.name, terms.respelled_sent);
    respell(x.on_result.name, terms.respelled);
    respell(x.on_error.name, terms.respelled);
  }
}

void versions::look_for_discarded_write(const void* state, std::string_view stored,
                                        bool loses_elements) const {
  // A replayed command was executed by the old program, which has no such field to lose.
  if (!context_.terms || (!context_.terms->limits_state && !loses_elements)
      || context_.now.is_replay || (!context_.draft && version_->has_discarded_write()))
    return;
  const auto& type = context_.program.state;
  std::string written;
  conversion kept;
  if (!loses_elements
      && (type.save(state, written, nullptr, nullptr) || type.convert(stored, kept)
          || written == kept.bytes))
    return;
  if (context_.draft)
    defer("the state after this call", true);
  version_->note_discarded_write();
}

std::optional<shared_bytes> versions::as_before_switch(std::string_view request) const {
  const auto& terms = context_.terms;
  if (!terms || terms->record.earlier_types.empty())
    return std::nullopt;
  auto limits = terms->record.earlier_types;
  limits.insert(terms->scope.limits.begin(), terms->scope.limits.end());
  // Release 0.3.0 has dropped new fields, and its log has to replay to the same answers.
  return convert_request(context_.program.rows, request, limits, !context_.draft);
}

std::optional<shared_bytes> versions::in_other_spelling(std::string_view request) const {
  auto call = context_.layout ? call_envelope::parse(request) : std::nullopt;
  const auto* row = call ? context_.program.find(call->message) : nullptr;
  if (row == nullptr)
    return std::nullopt;
  call->message = call->message == row->id ? upgrades::other_id(row->name) : row->id;
  if (context_.program.find(call->message) != row)
    return std::nullopt;
  return shared_bytes::copy_of(call->encode());
}

apply_result versions::convert_result(const result_conversion& asked) const {
  const auto* row = context_.program.find(asked.message);
  conversion older{.limits = asked.known, .bytes = asked.result.substr(0, 1)};
  if (row == nullptr || row->versioned_result.convert == nullptr || asked.result.empty()
      || row->versioned_result.convert(std::string_view{asked.result}.substr(1), older))
    return error{errc::rejected_by_machine, "this node's program can't read the result"};
  return shared_bytes::copy_of(older.bytes);
}

} // namespace caucus::modules
