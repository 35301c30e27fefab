#include "actors/gateway/actor_browser.hpp"

#include "actors/admin/http/admin_request.hpp"
#include "actors/data/data_model.hpp"
#include "actors/gateway/responses.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/modules/inspection/commands.hpp"
#include "actors/named/name_list.hpp"
#include "actors/shards/shard_names.hpp"

#include <nlohmann/json.hpp>

namespace caucus::gateway {

namespace {

constexpr uint32_t page_names_default = 100;
/// One less than a shard lists: the additional name shows that there are more.
constexpr uint32_t page_names_max = 999;

void answer_json(const http::exchange_ptr& exchange, const nlohmann::json& page) {
  exchange->answer(
    to_response(page.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)));
}

void answer_error(const http::exchange_ptr& exchange, const error& why) {
  exchange->answer(to_response(failure_of(why)));
}

nlohmann::json describe_kind(const std::string& name, const char* type, size_t groups,
                             const handler_table* table) {
  auto messages = nlohmann::json::array();
  if (table != nullptr)
    for (const auto& x : table->exposed_messages())
      messages.push_back({{"name", x.name}, {"is_command", table->find(x.id)->is_command}});
  nlohmann::json described{
    {"name", name}, {"type", type}, {"groups", groups}, {"messages", std::move(messages)}};
  if (table != nullptr && is_workflow(*table))
    described["is_workflow"] = true;
  return described;
}

void list_kinds(const http::exchange_ptr& exchange, const actor_finder& finder) {
  auto kinds = nlohmann::json::array();
  const auto& cluster = finder.cluster();
  std::map<std::string, size_t> groups;
  for (const auto& offered : cluster.offered())
    groups[offered.first] = 0;
  cluster.copy().for_each([&](const std::string& name, const auto& group) {
    if (is_placed(group.generation))
      ++groups[kind_of(name)];
  });
  for (const auto& [kind, count] : groups)
    if (const auto type = finder.type_of(kind); type && *type != kind_type::own)
      kinds.push_back(describe_kind(kind, *type == kind_type::named ? "named" : "placed", count,
                                    cluster.find_offered(kind).get()));
  if (const auto own = finder.own().list("", "", SIZE_MAX); !own.empty())
    kinds.push_back(describe_kind(std::string{own_actors_kind}, "own", own.size(), nullptr));
  answer_json(exchange, {{"kinds", std::move(kinds)}});
}

void answer_names(const http::exchange_ptr& exchange, std::vector<std::string> names,
                  size_t limit) {
  const bool has_more = names.size() > limit;
  names.resize(std::min(names.size(), limit));
  answer_json(exchange, {{"names", std::move(names)}, {"has_more", has_more}});
}

void list_actors(const admin_request& visit, const actor_finder& finder, const std::string& kind) {
  const auto& exchange = visit.exchange;
  const auto prefix = visit.parameter("prefix");
  const auto after = visit.parameter("after");
  const auto limit = static_cast<uint32_t>(
    std::min<uint64_t>(visit.limit(page_names_default).value_or(0), page_names_max));
  if (limit == 0)
    return answer_error(exchange, {errc::invalid_argument, "limit is a positive number of names"});
  const auto type = finder.type_of(kind);
  if (!type)
    return answer_error(exchange, type.reason());
  if (*type == kind_type::own)
    return answer_names(exchange, finder.own().list(prefix, after, limit + 1), limit);
  if (*type == kind_type::placed) {
    std::vector<std::string> names;
    const auto stem = kind + "/";
    for (const auto& group : finder.cluster().copy().list(stem + prefix, stem + after, limit + 1))
      names.push_back(group.first.substr(stem.size()));
    return answer_names(exchange, std::move(names), limit);
  }
  const auto table = finder.cluster().find_offered(kind);
  list_names(
    finder.cluster().reach_kind(kind, table ? table->rows : std::span<const handler_row>{}),
    {prefix, after, limit + 1}, [exchange, limit](const auto& names) {
      if (names)
        answer_names(exchange, {names->begin(), names->end()}, limit);
      else
        answer_error(exchange, names.reason());
    });
}

void show_actor(const admin_request& visit, actor_finder& finder, const std::string& kind,
                own_command page) {
  static const handler_row query_row{.name = "the query for the state"};
  const auto name = visit.parameter("name");
  const auto actor = finder.identify(kind, name);
  if (!actor)
    return answer_error(visit.exchange, actor.reason());
  const auto on_answer = [exchange = visit.exchange, kind, name](const outcome& x) {
    if (x.kind != outcome_kind::committed || !x.reply.view().starts_with('{'))
      return exchange->answer(to_response(failure_of(x, false)));
    exchange->answer(to_response(R"({"kind":)" + json_codec::quoted(kind) + R"(,"name":)"
                                 + json_codec::quoted(name) + ","
                                 + std::string{x.reply.view().substr(1)}));
  };
  finder.reach(*actor, [exchange = visit.exchange, name, page, on_answer](const auto& target) {
    if (!target)
      return answer_error(exchange, target.reason());
    target->group().submit(query_row, encode_own(page, name), on_answer);
  });
}

} // namespace

void browse_actors(const http::exchange_ptr& exchange, actor_finder& finder) {
  const auto& request = exchange->asked();
  if (request.method != "GET" && request.method != "HEAD")
    return exchange->answer(method_not_allowed("GET, HEAD", "this page takes GET only"));
  if (request.path == kinds_path)
    return list_kinds(exchange, finder);
  const auto rest = std::string_view{request.path}.substr(kinds_path.size() + 1);
  const auto slash = std::min(rest.find('/'), rest.size());
  const auto kind = http::from_percent(rest.substr(0, slash));
  if (kind && rest.substr(slash) == "/actors")
    list_actors({exchange}, finder, *kind);
  else if (kind && rest.substr(slash) == "/state")
    show_actor({exchange}, finder, *kind, commands::show_state);
  else if (kind && rest.substr(slash) == "/inspect")
    show_actor({exchange}, finder, *kind, commands::inspect_actor);
  else
    answer_error(exchange, {errc::not_found,
                            "a kind has the pages /v1/kinds/KIND/actors, "
                            "/v1/kinds/KIND/state?name=NAME and /v1/kinds/KIND/inspect?name=NAME"});
}

} // namespace caucus::gateway
