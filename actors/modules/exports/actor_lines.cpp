#include "actors/modules/exports/actor_lines.hpp"

#include "actors/data/actor_loader.hpp"
#include "actors/json/parse.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/modules/collections/element_store.hpp"
#include "actors/shards/shard_names.hpp"
#include "actors/upgrades/layout.hpp"
#include "base/base64.hpp"
#include "base/utf8.hpp"
#include "caucus/call.hpp"
#include "caucus/named_actors.hpp"

#include <charconv>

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
  const auto* member = find_member(line, name);
  if (member == nullptr)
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

std::string read_text(const json_codec::value& line, const char* name) {
  std::string text;
  read_member(line, name, [&](auto& from) { return !from.text(text); });
  return text;
}

std::string read_base64(const json_codec::value& line, const char* name) {
  auto bytes = from_base64(read_text(line, name));
  if (!bytes)
    throw invalid_line{"'" + std::string{name} + "' isn't Base64"};
  return *std::move(bytes);
}

/// Such numbers are written as texts, because many tools round large ones.
int64_t read_large_number(const json_codec::value& line, const char* name) {
  const auto digits = read_text(line, name);
  const auto* end = digits.data() + digits.size();
  int64_t number = 0;
  if (const auto read = std::from_chars(digits.data(), end, number);
      read.ptr != end || read.ec != std::errc{} || number < 0)
    throw invalid_line{"'" + std::string{name} + "' must be a whole number from 0 to 2^63 - 1"};
  return number;
}

std::string base64_member(std::string_view name, std::string_view bytes) {
  auto member = std::string{",\""}.append(name).append("\":\"");
  append_base64(member, bytes);
  return member + '"';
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

std::string actor_lines::layout() const {
  auto without_messages = table_;
  without_messages.rows = {};
  return std::to_string(
    records::checksum_of(messaging::encode(upgrades::layout_of(without_messages))));
}

std::string actor_lines::json_or_stored(const std::function<std::string()>& write_json,
                                        const std::function<std::string()>& value,
                                        const std::string& beginning) const {
  try {
    if (auto line = write_json(); parse(parse_object(line)).value == value())
      return line;
  } catch (const invalid_line&) { // It is too large, or JSON can't express it.
  }
  auto line =
    beginning + R"(,"layout":")" + layout() + '"' + base64_member("stored", value()) + "}\n";
  static_cast<void>(parse(parse_object(line))); // Throws if an import would refuse that too.
  return line;
}

std::string actor_lines::parse_stored(const json_codec::value& line) const {
  if (read_text(line, "layout") != layout())
    throw invalid_line{"'stored' comes from a program whose state has other fields; import it with "
                       "that program, and then upgrade"};
  return read_base64(line, "stored");
}

std::string actor_lines::export_state(std::string_view actor, void* state) const {
  return json_or_stored([&] { return state_line(actor, state); },
                        [&] { return save_without_elements(state); }, begin_line(actor));
}

std::string actor_lines::objection_to(const messaging::portable_timer& timer) const {
  const auto* row = table_.find_command(timer.content.name);
  if (row == nullptr || !row->can_read(timer.content.arguments))
    return "this program has no command that can read the timer's message "
           + json_codec::quoted(timer.content.name.substr(0, actor_name_bytes_max));
  if (timer.period_ns != 0 && std::chrono::nanoseconds{timer.period_ns} < named_timer::period_min)
    return "'period_ns' is shorter than a timer's period may be";
  if (messaging::encode(timer).size() > data::element_bytes_max)
    return "the timer has more than " + std::to_string(data::element_bytes_max) + " bytes";
  return {};
}

std::optional<std::string> actor_lines::export_timer(std::string_view actor,
                                                     const messaging::portable_timer& timer) const {
  if (!objection_to(timer).empty())
    return std::nullopt;
  const auto quoted = [](auto number) { return '"' + std::to_string(number) + '"'; };
  auto line = begin_line(actor) + R"(,"timer":)" + quoted(timer.id) + R"(,"due_ns":)"
              + quoted(std::max<int64_t>(timer.due_ns, 0)) + R"(,"message":)"
              + json_codec::quoted(timer.content.name)
              + base64_member("arguments", timer.content.arguments);
  if (timer.name)
    line += R"(,"timer_name":)" + to_lossless_json([&](auto& sink) {
              sink.text(*timer.name);
              return caf::error{};
            })
            + R"(,"period_ns":)" + quoted(timer.period_ns);
  return line + "}\n";
}

std::string actor_lines::export_element(std::string_view actor, const data_model::collection& field,
                                        const std::pair<std::string, std::string>& element) const {
  auto line = begin_line(actor) + R"(,"collection":)" + json_codec::quoted(field.name);
  if (field.thunks->key != nullptr)
    line += R"(,"key":)" + to_lossless_json([&](auto& sink) {
              classes::json_writer to{sink};
              return field.thunks->key->to_json(element.first, to);
            });
  const auto write_value = [&](auto& sink) {
    classes::reader from{element.second};
    classes::json_writer to{sink};
    return field.thunks->value->to_json(&from, to, nullptr);
  };
  return json_or_stored(
    [&] { return line + R"(,"value":)" + to_lossless_json(write_value) + "}\n"; },
    [&] { return data::convert_element(*field.thunks->value, element.second, nullptr); }, line);
}

std::string actor_lines::parse_state(const json_codec::value& line) const {
  const bool is_stored = find_member(line, "stored") != nullptr;
  if (is_stored)
    refuse_other_members(line, {"name", "layout", "stored"});
  else
    refuse_other_members(line, {"name", "state"});
  for (const auto& member : line.children)
    for (const auto& field : model_.collections)
      if (std::ranges::count(member.children, field.name, &json_codec::value::key) != 0)
        throw invalid_line{"'state." + field.name
                           + "' is a collection, whose elements need lines of their own"};
  const auto state =
    is_stored ? load_actor(table_, parse_stored(line), nullptr) : table_.state.make({});
  if (!is_stored)
    read_member(line, "state",
                [&](auto& from) { return table_.state.import_json(state.get(), from); });
  auto bytes = save_without_elements(state.get());
  if (bytes.size() > actor_state_bytes_max)
    throw invalid_line{"'state' has more than " + std::to_string(actor_state_bytes_max)
                       + " bytes when it is stored"};
  return bytes;
}

void actor_lines::parse_element(const json_codec::value& line, data::import_item& into) const {
  const auto name = read_text(line, "collection");
  const auto field = std::ranges::find(model_.collections, name, &data_model::collection::name);
  if (field == model_.collections.end())
    throw invalid_line{"'collection' names none of this kind's collections: "
                       + json_codec::quoted(name.substr(0, actor_name_bytes_max))};
  into.collection = static_cast<uint32_t>(field - model_.collections.begin());
  const bool has_key = field->thunks->key != nullptr;
  const bool is_stored = find_member(line, "stored") != nullptr;
  refuse_other_members(line, {"name", "collection", has_key ? "key" : "name",
                              is_stored ? "stored" : "value", is_stored ? "layout" : "name"});
  if (has_key) {
    read_member(line, "key", [&](auto& cursor) {
      classes::json_reader from{cursor};
      return field->thunks->key->from_json(from, into.key);
    });
  }
  if (is_stored)
    into.value = data::convert_element(*field->thunks->value, parse_stored(line), nullptr);
  else
    read_member(line, "value", [&](auto& cursor) {
      classes::json_reader from{cursor};
      classes::writer to{into.value};
      return field->thunks->value->from_json(from, to, nullptr);
    });
  if (const auto why = data::objection_to_element(name, into.key.size(), into.value.size());
      !why.empty())
    throw invalid_line{why};
}

void actor_lines::parse_timer(const json_codec::value& line, data::import_item& into) const {
  constexpr int64_t id_max = int64_t{1} << 60; // The shard's later timers get higher ones.
  refuse_other_members(
    line, {"name", "timer", "due_ns", "message", "arguments", "timer_name", "period_ns"});
  const auto id = read_large_number(line, "timer");
  if (id == 0 || id > id_max)
    throw invalid_line{"'timer' isn't the id of a timer"};
  messaging::portable_timer timer{static_cast<uint64_t>(id),
                                  read_large_number(line, "due_ns"),
                                  {read_text(line, "message"), read_base64(line, "arguments")}};

  if (find_member(line, "timer_name") != nullptr || find_member(line, "period_ns") != nullptr) {
    timer.name = read_text(line, "timer_name");
    timer.period_ns = read_large_number(line, "period_ns");
  }
  if (const auto why = objection_to(timer); !why.empty())
    throw invalid_line{why};
  into.collection = data::import_item::timers;
  into.key = messaging::with_number({}, timer.id);
  into.value = messaging::encode(timer);
}

json_codec::value actor_lines::parse_object(std::string_view line) {
  constexpr size_t values_max = 2 * actor_state_bytes_max;
  auto json = json_codec::parse(line, {import_line_bytes_max, values_max});
  if (!json)
    throw invalid_line{explain_parse_error(line, json.reason().what)};
  if (json->is != json_codec::value::type::object)
    throw invalid_line{R"(each line is an object such as {"name": "NAME", "state": {…}})"};
  return *std::move(json);
}

data::import_item actor_lines::parse(const json_codec::value& line) const {
  data::import_item item{.actor = read_text(line, "name")};
  if (const auto valid = check_actor_name(item.actor); !valid)
    throw invalid_line{"'name': " + valid.reason().what};
  if (find_member(line, "collection") != nullptr) {
    parse_element(line, item);
  } else if (find_member(line, "timer") != nullptr) {
    parse_timer(line, item);
  } else {
    item.is = data::import_item::part::end_of_state;
    item.value = parse_state(line);
  }
  return item;
}

} // namespace caucus
