#include "actors/gateway/openapi.hpp"

#include "actors/data/data_model.hpp"
#include "actors/gateway/actor_calls.hpp"
#include "actors/gateway/visitors.hpp"
#include "actors/json/schema_sink.hpp"

namespace caucus::gateway {

namespace {

using json_codec::schema_sink;
using document = schema_sink::schema;

/// Each has paths of its own, since each may have another interface.
constexpr size_t described_own_actors_max = 1000;

constexpr auto search_operation = R"json({
  "parameters": [
    {"name": "equal", "in": "query", "schema": {"type": "array", "items": {"type": "string"}}},
    {"name": "limit", "in": "query", "schema": {"type": "integer", "minimum": 1, "maximum": 1000}}
  ],
  "responses": {
    "200": {"description": "Names, or a query's results.", "content": {"application/json": {
      "schema": {
        "type": "object",
        "required": ["items", "cursor", "has_more"],
        "properties": {
          "items": {"type": "array", "items": {"anyOf": [{"type": "string"}, {"type": "object"}]}},
          "cursor": {"type": "string"},
          "has_more": {"type": "boolean"}
        }
      }
    }}},
    "default": {"description": "A failure.", "content": {"application/json": {
      "schema": {"$ref": "#/components/schemas/Failure"}
    }}}
  }
})json";

constexpr auto common_parts = R"json({
  "openapi": "3.1.0",
  "info": {
    "title": "",
    "version": "1",
    "description": "Actors of a Caucus cluster. A GET that accepts text/event-stream subscribes."
  },
  "servers": [{"url": "/"}],
  "security": [{}, {"token": []}],
  "paths": {},
  "components": {
    "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
    "schemas": {
      "Failure": {
        "type": "object",
        "required": ["error", "message", "outcome"],
        "properties": {
          "error": {"type": "string", "description": "A code for programs."},
          "message": {"type": "string", "description": "A sentence for people."},
          "outcome": {"type": "string", "enum": ["committed", "not_executed", "unknown"]},
          "path": {"type": "string", "description": "With status 400: the wrong field."},
          "code": {"type": "integer", "description": "The code of a handler's error."}
        }
      }
    }
  }
})json";

document with_json(document schema) {
  return {{"application/json", {{"schema", std::move(schema)}}}};
}

document parameter(const std::string& name, const char* place, bool is_required) {
  return {{"name", name}, {"in", place}, {"required", is_required}};
}

/// A failure whose `code` can be the user's. The declared codes are named, but others are possible.
document failure_with_codes(const std::vector<std::string>& codes) {
  static const auto failure = document::parse(common_parts)["components"]["schemas"]["Failure"];
  auto schema = failure;
  auto& code = schema["properties"]["code"];
  code.erase("type");
  if (!codes.empty())
    code["anyOf"].push_back({{"type", "string"}, {"enum", codes}});
  for (const auto* type : {"string", "integer"})
    code["anyOf"].push_back({{"type", type}});
  return schema;
}

void add_refusals(document& responses, const exposed_message& message) {
  std::map<std::string, std::vector<std::string>> codes_by_status{
    {"400", {}}, {"422", {}}, {"default", {}}};
  for (const auto& [code, status] : message.refusals)
    codes_by_status[std::to_string(status)].push_back(code);
  for (const auto& [status, codes] : codes_by_status) {
    auto& response = responses[status];
    response.emplace("description", "The handler has refused the message.");
    response["content"] = with_json(failure_with_codes(codes));
  }
}

document responses_of(const exposed_message& message, bool is_command) {
  schema_sink result{schema_sink::direction::response};
  static_cast<void>(message.describe_result(result));
  document all{{"200", {{"description", "The result."}, {"content", with_json(result.made())}}}};
  const auto add = [&](const char* status, const char* description) {
    all[status] = {{"description", description},
                   {"content", with_json({{"$ref", "#/components/schemas/Failure"}})}};
  };
  add("400", "The request is wrong, and wasn't executed.");
  add("422", "The handler has returned an error.");
  add("503", "Not executed. Try again, on any node.");
  if (is_command)
    add("504", "It may have been executed. Try again with the same Idempotency-Key.");
  add("default", "Another failure; `outcome` says whether the request was executed.");
  return all;
}

document key_parameter() {
  auto key = parameter("Idempotency-Key", "header", false);
  key["description"] =
    "A repetition with the same key gets the first result, and executes nothing.";
  key["schema"] = {{"type", "string"}, {"minLength", 1}, {"maxLength", 255}};
  return key;
}

void add_query_parameters(document& operation, const exposed_message& message,
                          const document& arguments) {
  for (const auto& name : message.argument_names) {
    auto type = arguments.at("properties").at(name);
    auto one = parameter(name, "query", !type.contains("anyOf"));
    one["schema"] = type.contains("anyOf") ? type["anyOf"].front() : type;
    operation["parameters"].push_back(std::move(one));
  }
}

/// Whether each argument can be a plain parameter of a URL, which all generators understand.
bool has_scalar_parameters(const exposed_message& message, const document& arguments) {
  return message.argument_names.size() == message.argument_count
         && std::ranges::all_of(message.argument_names, [&](const std::string& name) {
              const auto& given = arguments.at("properties").at(name);
              const auto& type = given.contains("anyOf") ? given["anyOf"].front() : given;
              return type.value("type", "") != "object" && type.value("type", "") != "array";
            });
}

class openapi_writer {
public:
  /// With a `caller`, the document has only what that caller may send.
  openapi_writer(const std::string& title, const end_user* caller) : caller_{caller} {
    root_["info"]["title"] = title;
  }

  /// `name` empty: it is a parameter of the path.
  void add(const std::string& kind, const std::string& name, const handler_table& table) {
    for (const auto& index : data_model::of(table).indexes)
      if (index.access.is_exposed && is_listed(index.access.rule))
        add_search(kind, index.name);
    for (const auto& message : table.exposed_messages()) {
      if (!is_listed(message.rule))
        continue;
      const bool is_command = table.find(message.id)->is_command;
      const auto& subject = name.empty() ? kind : name;
      document operation{{"operationId", unique_id(subject + "_" + message.name)},
                         {"summary", table.find(message.id)->name},
                         {"tags", document::array({subject})},
                         {"parameters", document::array()}};
      if (name.empty()) {
        operation["parameters"].push_back(parameter("name", "path", true));
        operation["parameters"].back()["schema"] = {{"type", "string"}, {"minLength", 1}};
      }
      schema_sink arguments{schema_sink::direction::request};
      static_cast<void>(message.describe_arguments(message.argument_names, arguments));
      const bool is_get = !is_command && has_scalar_parameters(message, arguments.made());
      if (is_get)
        add_query_parameters(operation, message, arguments.made());
      else if (message.argument_count != 0)
        operation["requestBody"] = {{"required", true}, {"content", with_json(arguments.made())}};
      if (is_command)
        operation["parameters"].push_back(key_parameter());
      operation["responses"] = responses_of(message, is_command);
      if (table.undoes_refusals && table.find(message.id)->can_refuse)
        add_refusals(operation["responses"], message);
      const auto path = std::string{actors_root} + http::to_percent(kind) + "/"
                        + (name.empty() ? "{name}" : http::to_percent(name)) + "/"
                        + http::to_percent(message.name);
      root_["paths"][path][is_get ? "get" : "post"] = std::move(operation);
    }
  }

  void add_search(const std::string& kind, const std::string& index) {
    auto operation = document::parse(search_operation);
    operation["operationId"] = unique_id("search_" + kind + "_by_" + index);
    operation["tags"] = document::array({kind});
    for (const auto* name : {"from", "below", "starting_with", "cursor", "query", "arguments"})
      operation["parameters"].emplace_back(parameter(name, "query", false))["schema"]["type"] =
        "string";
    root_["paths"][std::string{search_root} + http::to_percent(kind) + "/"
                   + http::to_percent(index)]["get"] = std::move(operation);
  }

  [[nodiscard]] std::string text() const {
    return root_.dump(2, ' ', false, document::error_handler_t::replace);
  }

private:
  [[nodiscard]] bool is_listed(const access_rule& rule) const {
    return caller_ == nullptr || admits_caller(rule, *caller_);
  }

  /// Generators make the names of functions of it.
  std::string unique_id(std::string id) {
    std::ranges::replace_if(
      id, [](unsigned char x) { return x > 'z' || std::isalnum(x) == 0; }, '_');
    auto unique = id;
    for (unsigned number = 2; !ids_.insert(unique).second; ++number)
      unique = id + "_" + std::to_string(number);
    return unique;
  }

  const end_user* caller_;
  document root_ = document::parse(common_parts);
  std::set<std::string> ids_;
};

} // namespace

std::string openapi_document(const actor_finder& finder, const std::string& cluster_name,
                             const end_user* caller) {
  openapi_writer writer{cluster_name, caller};
  for (const auto& [kind, table] : finder.cluster().offered())
    writer.add(kind, {}, *table);
  for (const auto& name : finder.own().list("", "", described_own_actors_max))
    if (const auto actor = finder.own().find(name))
      writer.add(std::string{own_actors_kind}, name, actor->table);
  return writer.text();
}

} // namespace caucus::gateway
