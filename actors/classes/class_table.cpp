// From the definition of an actor class to the same `handler_table` that the form with atoms has.

#include "actors/call/written_error.hpp"
#include "actors/classes/definition.hpp"
#include "actors/classes/state_box.hpp"
#include "actors/workers/thrown.hpp"
#include "caucus/detail/classes/caf_request.hpp"
#include "caucus/detail/classes/calls.hpp"

namespace caucus::classes {

namespace {

caf::error to_caf(codec_error failed) {
  return failed ? archive_reader::malformed(to_string(failed).c_str()) : caf::error{};
}

codec_error check_end(codec_error failed, reader& from) {
  return failed || from.at_end() ? failed : codec_error{"there are extra bytes after a value"};
}

template <auto Function, class Signature, class Object>
void bind_to(thunk<Signature>& target, const Object& object) {
  target = thunk<Signature>::template bind<Function>(object);
}

// -- values -----------------------------------------------------------------------

caf::error describe_values(const value_list& values, layout_sink& into) {
  return to_caf(writer::describe_layout_of(values, into));
}

caf::error outline_values(const value_list& values, std::string& to, const type_versions* limits) {
  return to_caf(writer::outline_of(values, to, limits));
}

versioned_value versions_in(const value_list& values) {
  versioned_value found;
  writer::list_types_of(values, found.types);
  if (!found.types.empty())
    bind_to<convert_values>(found.convert, values);
  return found;
}

// -- states -----------------------------------------------------------------------

state_operations::pointer make_state(const state_thunks& type, const std::string& /*actor*/) {
  return state_box::make(type, nullptr);
}

caf::error save_state(const definition& actor, const void* state, std::string& gathered,
                      archive_sink* into, const type_versions* limits) {
  struct sink_adapter final : basic_archive_sink<dialect> {
    codec_error take(std::string_view bytes) override {
      return {target->take(bytes) ? "the state can't be written" : nullptr};
    }
    archive_sink* target = nullptr;
  } sink;
  sink.target = into;
  writer to{gathered, into != nullptr ? &sink : nullptr, limits};
  return to_caf(visit_fields(to, actor, const_cast<void*>(state)));
}

caf::error read_state(const definition& actor, void* state, archive_source& bytes) {
  struct source_adapter final : basic_archive_source<dialect> {
    codec_error give(std::string& to) override {
      return {origin->give(to) ? "the state can't be read" : nullptr};
    }
    archive_source* origin = nullptr;
  } source;
  source.origin = &bytes;
  reader from{source};
  return to_caf(check_end(visit_fields(from, actor, state), from));
}

caf::error write_state_json(const definition& actor, const void* state, json_codec::sink& sink) {
  json_writer to{sink};
  return to_caf(actor.state.write_json(state, to));
}

caf::error export_state_json(const definition& actor, const void* state, json_codec::sink& sink) {
  json_writer to{sink};
  return to_caf(to.record([&] {
    codec_error failed;
    for (const auto& field : actor.fields)
      if (!failed && field.thunks.read_json != nullptr)
        failed = field.thunks.write_json(to, const_cast<void*>(state), field.name, true);
    return failed;
  }));
}

caf::error import_state_json(const definition& actor, void* state, json_codec::cursor& cursor) {
  json_reader from{cursor};
  return to_caf(from.record([&] { return visit_fields(from, actor, state); }));
}

state_operations operations_of(const definition& actor) {
  state_operations made;
  bind_to<make_state>(made.make, actor.state);
  if (actor.state.copy != nullptr)
    bind_to<state_box::make>(made.copy, actor.state);
  bind_to<save_state>(made.save, actor);
  bind_to<read_state>(made.load, actor);
  bind_to<write_state_json>(made.write_json, actor);
  bind_to<export_state_json>(made.export_json, actor);
  bind_to<import_state_json>(made.import_json, actor);
  bind_to<outline_values>(made.outline, actor.state_type);
  bind_to<writer::list_types_of<value_list>>(made.list_types, actor.state_type);
  bind_to<convert_values>(made.convert, actor.state_type);
  bind_to<describe_values>(made.describe_layout, actor.state_type);
  return made;
}

// -- rows -------------------------------------------------------------------------

bool is_request_for(const handler_row& row, const spelling::content& content) {
  return content.match_elements<encoded_request>()
         && content.get_as<encoded_request>(0).id == row.id;
}

caf::error append_arguments(const spelling::content& content, std::string& to) {
  to += content.get_as<encoded_request>(0).arguments;
  return {};
}

bool can_read_arguments(const message_definition& message, std::string_view bytes) {
  reader from{bytes};
  return message.takes_any_bytes || !check_end(message.arguments.copy(&from, nullptr), from);
}

void run_message(const message_definition& message, void* state, effects& out,
                 std::string_view arguments, std::string& result) {
  if (message.run_untyped != nullptr)
    return message.run_untyped(message, state, out, arguments, result);
  call current{out, message.actor};
  reader from{arguments};
  message.thunks->run(state, current, from, result);
}

/// Each error of a handler becomes a refusal, so that callers can tell it from an error of CAF.
caf::error make_response(std::string_view result, caf::message& response) {
  const auto rest = result.substr(1);
  response = result.front() == 0 ? caf::make_message(std::string{rest})
                                 : caf::make_message(to_error(read_written_error(rest).reason));
  return {};
}

caf::error read_last_argument(const value_list& values, json_codec::cursor& cursor,
                              const type_versions* limits, std::string& bytes) {
  json_reader from{cursor};
  writer to{bytes, nullptr, limits};
  return to_caf(values.types.back()->from_json(from, to, nullptr));
}

void fill_row(handler_row& row, const message_definition& message) {
  const auto* result = message.thunks->result;
  row.name = message.signature();
  row.id = handlers::hash_of(row.name);
  row.is_command = message.thunks->is_command;
  row.can_refuse = message.thunks->can_refuse;
  row.result = result == nullptr  ? handlers::name_of_result<void>()
               : result->has_name ? result->name()
                                  : "";
  row.awaited_query = message.awaited_query;
  row.takes_any_bytes = message.takes_any_bytes;
  row.write_arguments = append_arguments;
  row.read_result = make_response;
  row.versioned_arguments = versions_in(message.arguments);
  row.versioned_result = versions_in(message.result);
  bind_to<is_request_for>(row.matches, row);
  bind_to<run_message>(row.run, message);
  if (!message.arguments.types.empty())
    bind_to<read_last_argument>(row.read_last_argument, message.arguments);
  bind_to<can_read_arguments>(row.can_read, message);
  bind_to<describe_values>(row.describe_layout, message.arguments);
}

// -- JSON -------------------------------------------------------------------------

using names = exposed_message::names;

template <class Archive, class Visit>
caf::error visit_arguments(Archive& archive, const value_list& values, const names& named,
                           const Visit& visit) {
  const auto all = [&] {
    codec_error failed;
    for (size_t i = 0; i < values.types.size() && !failed; ++i)
      failed = visit(*values.types[i], named.empty() ? nullptr : named[i].c_str());
    return failed;
  };
  return to_caf(values.types.size() == 1 && named.empty() ? all() : archive.record(all));
}

caf::error read_json_arguments(const value_list& values, json_codec::cursor& cursor,
                               const names& named, std::string& bytes) {
  json_reader from{cursor};
  writer to{bytes};
  return visit_arguments(from, values, named, [&](const value_thunks& type, const char* name) {
    return type.from_json(from, to, name);
  });
}

caf::error describe_json_arguments(const value_list& values, const names& named,
                                   json_codec::sink& sink) {
  json_writer to{sink};
  return visit_arguments(to, values, named, [&](const value_thunks& type, const char* name) {
    return type.to_json(nullptr, to, name);
  });
}

codec_error result_to_json(const value_list& result, reader* from, json_codec::sink& sink) {
  json_writer to{sink};
  if (!result.types.empty())
    return result.types.front()->to_json(from, to, nullptr);
  sink.null();
  return {};
}

caf::error write_json_result(const value_list& result, std::string_view bytes,
                             json_codec::sink& sink) {
  reader from{bytes};
  return to_caf(check_end(result_to_json(result, &from, sink), from));
}

caf::error describe_json_result(const value_list& result, json_codec::sink& sink) {
  return to_caf(result_to_json(result, nullptr, sink));
}

exposed_message expose(const message_definition& message, uint32_t id) {
  exposed_message made{.id = id,
                       .name = message.name,
                       .argument_names = message.argument_names,
                       .argument_count = message.arguments.types.size(),
                       .refusals = message.refusals,
                       .rule = message.access.rule};
  if (message.rule_query != nullptr)
    made.rule.query = find_message(*message.rule_query).id;
  bind_to<read_json_arguments>(made.read_arguments, message.arguments);
  bind_to<describe_json_arguments>(made.describe_arguments, message.arguments);
  bind_to<write_json_result>(made.write_result, message.result);
  bind_to<describe_json_result>(made.describe_result, message.result);
  return made;
}

/// A table together with what it points to.
class class_table : public handler_table {
public:
  explicit class_table(const definition& actor) : handler_table{actor.settings} {
    try {
      mistake_ = find_mistake(actor);
      add_messages(actor);
    } catch (...) {
      if (mistake_.empty())
        mistake_ = "a constructor threw: " + describe_thrown();
      rows_.clear();
    }
    rows_.reserve(1); // The address of the rows identifies a table, also one without messages.
    rows = rows_;
    state = operations_of(actor);
    undoes_refusals = true;
    if (!actor.model.collections.empty() || !actor.model.indexes.empty())
      model = &actor.model;
    objection = mistake_.empty() ? nullptr : mistake_.c_str();
  }

private:
  void add_messages(const definition& actor) {
    rows_.resize(actor.messages.size());
    std::vector<exposed_message> messages;
    for (size_t i = 0; i < rows_.size(); ++i) {
      fill_row(rows_[i], actor.messages[i]);
      if (actor.messages[i].access.is_exposed)
        messages.push_back(expose(actor.messages[i], rows_[i].id));
    }
    if (!messages.empty())
      exposed = std::make_shared<const std::vector<exposed_message>>(std::move(messages));
  }

  std::vector<handler_row> rows_;
  std::string mistake_;
};

} // namespace

caf::error convert_values(const value_list& values, std::string_view bytes, conversion& how) {
  reader from{bytes, how.found};
  writer to{how.bytes, nullptr, &how.limits};
  return to_caf(check_end(values.copy(&from, &to), from));
}

const handler_table& table_of(const definition& actor) {
  std::call_once(actor.table_made, [&] { actor.table = std::make_shared<class_table>(actor); });
  return *actor.table;
}

void require_read(codec_error failed, reader& arguments) {
  if (const auto wrong = check_end(failed, arguments))
    throw unreadable_command{"a command's arguments don't decode: " + to_string(wrong)};
}

std::string describe_decoding_error(codec_error failed, reader& from) {
  const auto wrong = check_end(failed, from);
  return wrong ? "the result doesn't decode: " + to_string(wrong) : "";
}

void write_refusal(const refusal& reason, std::string& result) {
  if (reason.former_error.empty())
    handlers::write_error(to_error(reason), result);
  else
    result += reason.former_error + refusal_trailer(reason);
}

} // namespace caucus::classes
