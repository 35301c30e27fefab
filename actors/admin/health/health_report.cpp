#include "actors/admin/health/health_report.hpp"

#include "actors/admin/health/catalog_health.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/admin/http/page_errors.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/cluster/service.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

using nlohmann::ordered_json;

/// A cursor is a digit for the health, 0 for the worst, and a name. So cursors ascend.
char cursor_digit(health_state x) {
  return static_cast<char>('0' + static_cast<int>(health_state::lost) - static_cast<int>(x));
}

result<cluster::trouble_request> read_trouble_request(const admin_request& request) {
  constexpr uint64_t default_limit = 100;
  constexpr uint64_t limit_max = 1000;
  cluster::trouble_request wanted{.limit =
                                    std::min(request.limit(default_limit).value_or(0), limit_max)};
  if (wanted.limit == 0)
    return error{errc::invalid_argument, "limit is a number of groups, as in limit=100"};
  const auto cursor = request.parameter("after");
  if (cursor.empty())
    return wanted;
  wanted.after = cursor.substr(1);
  for (const auto health : {health_state::lost, health_state::unavailable, health_state::degraded})
    if (cursor.front() == cursor_digit(health)) {
      wanted.from = health;
      return wanted;
    }
  return error{errc::invalid_argument, "after is the value of next in the previous page"};
}

ordered_json describe_trouble(const std::string& group, const availability& told) {
  ordered_json row{{"group", group}, {"encoded", http::to_percent(group)}};
  add_verdict(row, told.verdict);
  row["why"] = told.explanation;
  row["next_step"] = told.next_step;
  return row;
}

std::string health_body(const node_view& node, const cluster::trouble_list& found, size_t limit) {
  auto body = describe_health(node.health->summarize());
  body["node"] = node.options.id.value();
  body["problem"] = catalog_problem(node);
  auto& reserved = body["reserved_stops"] = ordered_json::array();
  for (const auto nodes = node.catalog->all(); const auto& reservation : nodes->reservations)
    reserved.push_back(reservation.first);
  if (found.catalog)
    body["catalog"] = describe_trouble(std::string{directory_name}, *found.catalog);
  auto& rows = body["groups"] = ordered_json::array();
  for (size_t i = 0; i < std::min(limit, found.groups.size()); ++i)
    rows.push_back(describe_trouble(found.groups[i].first, found.groups[i].second));
  body["next"] = nullptr;
  if (found.groups.size() > limit) {
    const auto& [name, last] = found.groups[limit - 1];
    body["next"] = cursor_digit(last.verdict.health) + http::to_percent(name);
  }
  return to_json_body(body);
}

} // namespace

void show_health(const node_view& node, const admin_request& request, cluster::service& service) {
  auto wanted = read_trouble_request(request);
  if (!wanted)
    return request.answer(to_response(wanted.reason()));
  const auto limit = wanted->limit++; // One more shows whether there is a next page.
  service.submit(*std::move(wanted),
                 [&node, request, limit](const result<cluster::trouble_list>& found) {
                   request.answer(found ? http::response{.body = health_body(node, *found, limit)}
                                        : to_response(found.reason()));
                 });
}

std::optional<health_verdict> find_verdict(const node_view& node, const std::string& group) {
  return node.health ? node.health->find(group) : std::nullopt;
}

void add_verdict(ordered_json& to, const std::optional<health_verdict>& verdict) {
  to["health"] = verdict ? to_string(verdict->health) : "unknown";
  to["reasons"] = verdict ? ordered_json(verdict->reasons) : ordered_json::array();
  if (verdict && verdict->health != health_state::well)
    to["trouble"] = to_phrase(*verdict);
}

ordered_json describe_health(const cluster::health_board::summary& summary) {
  using enum health_state;
  ordered_json body{{"is_complete", summary.is_complete}};
  for (const auto health : {well, degraded, unavailable, lost})
    body[std::string{to_string(health)}] = summary.count(health);
  body["catalog"] = nullptr;
  if (summary.catalog)
    add_verdict(body["catalog"], summary.catalog);
  return body;
}

std::string to_phrase(const health_verdict& verdict) {
  auto text = "is " + std::string{to_string(verdict.health)};
  for (const auto& reason : verdict.reasons)
    text.append(&reason == verdict.reasons.data() ? ": " : ", ").append(reason);
  return text;
}

} // namespace caucus
