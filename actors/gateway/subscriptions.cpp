#include "actors/gateway/subscriptions.hpp"

#include "actors/gateway/arguments.hpp"
#include "actors/gateway/event_stream.hpp"
#include "actors/gateway/open_streams.hpp"
#include "actors/gateway/visitors.hpp"
#include "transport/http/percent.hpp"

namespace caucus::gateway {

namespace {

/// `url` is that of a single subscription, below `actors_root`.
std::optional<failure> read_listed_query(addressed_message& query, std::string_view url,
                                         const actor_finder& finder) {
  if (url.starts_with('/'))
    return failure{400, "invalid_argument", "a query begins with its kind: KIND/NAME/MESSAGE"};
  const auto mark = std::min(url.find('?'), url.size());
  if (auto failed = find_message(query, url.substr(0, mark), finder))
    return failed;
  if (query.row->is_command)
    return failure{400, "invalid_argument", "this message is a command, and can't be watched"};
  auto arguments = arguments_from_query(*query.message, url.substr(std::min(mark + 1, url.size())));
  if (auto* failed = std::get_if<failure>(&arguments))
    return std::move(*failed);
  query.arguments = std::get<std::string>(std::move(arguments));
  return std::nullopt;
}

std::optional<failure> read_listed_queries(std::vector<addressed_message>& queries,
                                           std::string_view parameters,
                                           const actor_finder& finder) {
  failure usage{400, "invalid_argument",
                "give each subscription as a percent-encoded parameter query=KIND/NAME/MESSAGE"};
  if (!http::from_percent(parameters))
    return usage;
  for (const auto& [name, url] : http::parameters_of(parameters)) {
    if (name == last_event_parameter)
      continue;
    if (name != "query")
      return failure{400, usage.code,
                     "'" + name.substr(0, 100) + "' isn't a known parameter; " + usage.message};
    if (auto failed = read_listed_query(queries.emplace_back(), url, finder)) {
      failed->more_fields += R"(,"index":)" + std::to_string(queries.size() - 1);
      return failed;
    }
  }
  return queries.empty() ? std::optional{usage} : std::nullopt;
}

} // namespace

void subscribe_to_one(const http::exchange_ptr& exchange, const addressed_message& query,
                      actor_finder& finder) {
  finder.reach(
    query.actor, [exchange, query, streams = finder.streams()](const result<actor_target>& target) {
      if (!target)
        return event_stream::refuse(*exchange, failure_of(target.reason()));
      const auto stream = std::make_shared<event_stream>(exchange, event_stream::form::single);
      if (streams->add(stream, exchange, 1))
        stream->subscribe(0, query, *target);
    });
}

void subscribe_to_many(const http::exchange_ptr& exchange, actor_finder& finder) {
  if (exchange->asked().method != "GET")
    return exchange->answer(method_not_allowed("GET", "subscriptions take GET only"));
  std::vector<addressed_message> queries;
  if (const auto failed = read_listed_queries(queries, exchange->asked().query, finder))
    return event_stream::refuse(*exchange, *failed);
  for (size_t index = 0; index < queries.size(); ++index)
    if (auto failed = admit_sender(queries[index], *exchange)) {
      failed->more_fields += R"(,"index":)" + std::to_string(index);
      return event_stream::refuse(*exchange, *failed);
    }
  const auto stream = std::make_shared<event_stream>(exchange, event_stream::form::indexed);
  if (!finder.streams()->add(stream, exchange, queries.size()))
    return;
  for (size_t index = 0; index < queries.size(); ++index)
    finder.reach(queries[index].actor,
                 [stream, index, query = queries[index]](const result<actor_target>& target) {
                   if (target)
                     stream->subscribe(index, query, *target);
                   else
                     stream->fail(index, failure_of(target.reason()));
                 });
}

} // namespace caucus::gateway
