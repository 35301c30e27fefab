#include "actors/modules/exports/actor_lines.hpp"

#include "actors/json/parse.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/modules/collections/element_store.hpp"
#include "actors/shards/shard_names.hpp"
#include "base/utf8.hpp"
#include "caucus/named_actors.hpp"

namespace caucus {

namespace {

template <class Write>
std::string to_lossless_json(const Write& write) {
  json_codec::text_sink sink;
  sink.write_losslessly();
  if (const auto failed = write(sink))
    throw invalid_line{"it can't be written as JSON: " + to_string(failed)};
  return sink.take();
}

/// `read` gets a cursor at this member of the line, and returns true or an error if it fails.
template <class Read>
void read_member(const json_codec::value& line, const char* name, const Read& read) {
  const auto member = std::ranges::find(line.children, name, &json_codec::value::key);
  if (member == line.children.end())
    throw invalid_line{"'" + std::string{name} + "' is missing"};
  json_codec::cursor from{*member};
  if (member->key != "name") // A name is always UTF-8.
    from.read_losslessly();
  if (!read(from))
    return;
  const auto& path = from.error_path();
  throw invalid_line{"'" + member->key + (path.empty() || path.starts_with('[') ? "" : ".") + path
                     + "' "
                     + (from.error_message().empty() ? "isn't valid" : from.error_message())};
}

void refuse_other_members(const json_codec::value& line,
                          std::initializer_list<std::string_view> known) {
  for (const auto& member : line.children)
    if (std::ranges::find(known, member.key) == known.end())
      throw invalid_line{"'" + member.key.substr(0, actor_name_bytes_max)
                         + "' isn't a field of such a line"};
}

std::string explain_parse_error(std::string_view line, std::string cause) {
  constexpr std::string_view parser_line = "line 1, ";
  if (!is_utf8(line))
    return "it isn't UTF-8: save the file as UTF-8";
  if (line == "[" || line == "{")
    return "each object must be on one line of its own (JSON Lines)";
  const auto at = cause.find(parser_line);
  return at == cause.npos ? cause : cause.erase(at, parser_line.size());
}

std::string begin_line(std::string_view actor) {
  std::string line = R"({"name":)";
  json_codec::append_quoted(line, actor);
  return line;
}

} // namespace

std::string actor_lines::state_line(std::string_view actor, const void* state) const {
  return begin_line(actor) + R"(,"state":)"
         + to_lossless_json([&](auto& sink) { return table_.state.export_json(state, sink); })
         + "}\n";
}

std::string actor_lines::save_without_elements(void* state) const {
  for (const auto& field : model_.collections)
    field.thunks->in(state).clear();
  std::string bytes;
  if (const auto failed = table_.state.save(state, bytes, nullptr, nullptr))
    throw invalid_line{"'state' can't be stored: " + to_string(failed)};
  return bytes;
}

void actor_lines::require_lossless(std::string_view line, std::string_view value) const {
  if (parse(line).value != value)
    throw invalid_line{"its JSON would be imported as another value"};
}

std::string actor_lines::export_state(std::string_view actor, void* state) const {
  auto line = state_line(actor, state);
  require_lossless(line, save_without_elements(state));
  return line;
}

std::string actor_lines::export_element(std::string_view actor, const data_model::collection& field,
                                        const std::pair<std::string, std::string>& element) const {
  auto line = begin_line(actor) + R"(,"collection":)" + json_codec::quoted(field.name);
  if (field.thunks->key != nullptr)
    line += R"(,"key":)" + to_lossless_json([&](auto& sink) {
              classes::json_writer to{sink};
              return field.thunks->key->to_json(element.first, to);
            });
  line += R"(,"value":)" + to_lossless_json([&](auto& sink) {
            classes::reader from{element.second};
            classes::json_writer to{sink};
            return field.thunks->value->to_json(&from, to, nullptr);
          })
          + "}\n";
  require_lossless(line, data::convert_element(*field.thunks->value, element.second, nullptr));
  return line;
}

std::string actor_lines::parse_state(const json_codec::value& line) const {
  refuse_other_members(line, {"name", "state"});
  for (const auto& member : line.children)
    for (const auto& field : model_.collections)
      if (std::ranges::count(member.children, field.name, &json_codec::value::key) != 0)
        throw invalid_line{"'state." + field.name
                           + "' is a collection, whose elements need lines of their own"};
  const auto state = table_.state.make({});
  read_member(line, "state",
              [&](auto& from) { return table_.state.import_json(state.get(), from); });
  auto bytes = save_without_elements(state.get());
  if (bytes.size() > actor_state_bytes_max)
    throw invalid_line{"'state' has more than " + std::to_string(actor_state_bytes_max)
                       + " bytes when it is stored"};
  return bytes;
}

void actor_lines::parse_element(const json_codec::value& line, data::import_item& into) const {
  std::string name;
  read_member(line, "collection", [&](auto& from) { return !from.text(name); });
  const auto field = std::ranges::find(model_.collections, name, &data_model::collection::name);
  if (field == model_.collections.end())
    throw invalid_line{"'collection' names none of this kind's collections: "
                       + json_codec::quoted(name.substr(0, actor_name_bytes_max))};
  into.collection = static_cast<uint32_t>(field - model_.collections.begin());
  if (field->thunks->key == nullptr) {
    refuse_other_members(line, {"name", "collection", "value"});
  } else {
    refuse_other_members(line, {"name", "collection", "key", "value"});
    read_member(line, "key", [&](auto& cursor) {
      classes::json_reader from{cursor};
      return field->thunks->key->from_json(from, into.key);
    });
  }
  read_member(line, "value", [&](auto& cursor) {
    classes::json_reader from{cursor};
    classes::writer to{into.value};
    return field->thunks->value->from_json(from, to, nullptr);
  });
  if (const auto why = data::objection_to_element(name, into.key.size(), into.value.size());
      !why.empty())
    throw invalid_line{why};
}

data::import_item actor_lines::parse(std::string_view line) const {
  const auto json = json_codec::parse(line, {import_line_bytes_max, import_line_bytes_max});
  if (!json)
    throw invalid_line{explain_parse_error(line, json.reason().what)};
  if (json->is != json_codec::value::type::object)
    throw invalid_line{R"(each line is an object such as {"name": "NAME", "state": {…}})"};
  data::import_item item;
  read_member(*json, "name", [&](auto& from) { return !from.text(item.actor); });
  if (const auto valid = check_actor_name(item.actor); !valid)
    throw invalid_line{"'name': " + valid.reason().what};
  if (std::ranges::count(json->children, "collection", &json_codec::value::key) != 0) {
    parse_element(*json, item);
  } else {
    item.is = data::import_item::part::end_of_state;
    item.value = parse_state(*json);
  }
  return item;
}

} // namespace caucus
