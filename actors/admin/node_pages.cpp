#include "actors/admin/node_pages.hpp"

#include "actors/admin/console/home_page.hpp"
#include "actors/admin/health/health_report.hpp"
#include "actors/admin/http/page_errors.hpp"
#include "actors/admin/metrics/actor_stats.hpp"
#include "actors/admin/status/group_list.hpp"
#include "actors/admin/status/replica_map.hpp"
#include "actors/workers/thrown.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace caucus {

namespace {

constexpr std::string_view text_type = "text/plain; charset=utf-8";

/// Matches a path against a pattern. Returns the decoded segment that `*` matched, or an empty
/// string if the pattern has no `*`.
std::optional<std::string> match(std::string_view pattern, std::string_view path) {
  const auto star = pattern.find('*');
  if (star == std::string_view::npos)
    return pattern == path ? std::optional{std::string{}} : std::nullopt;
  const auto rest = pattern.substr(star + 1);
  if (path.size() <= star + rest.size() || !path.starts_with(pattern.substr(0, star))
      || !path.ends_with(rest))
    return std::nullopt;
  const auto part = path.substr(star, path.size() - star - rest.size());
  return part.find('/') == std::string_view::npos ? http::from_percent(part) : std::nullopt;
}

/// Formats an error as JSON for paths below `/v1`, and as plain text for the others.
http::response refuse(const http::request& request, unsigned status, const error& failure) {
  auto response = request.path.starts_with("/v1/")
                    ? to_response(failure)
                    : http::response{.type = std::string{text_type}, .body = failure.what + "\n"};
  response.status = status;
  return response;
}

/// The code `not_found` also means that a thing doesn't exist, so a field tells this case.
http::response refuse_unknown_path(const http::request& request) {
  const error failure{errc::not_found,
                      "There is nothing at this path. The page / says what there is."};
  auto response = refuse(request, 404, failure);
  if (request.path.starts_with("/v1/"))
    response.body = nlohmann::json{{"error", to_string(failure.code)},
                                   {"message", failure.what},
                                   {"is_unknown_path", true}}
                      .dump()
                    + "\n";
  return response;
}

int64_t unix_time_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

bool is_read_method(const http::request& request) {
  return request.method == "GET" || request.method == "HEAD";
}

} // namespace

node_pages::node_pages(const node_view& node, std::function<node_health()> health,
                       group_finder find_group)
  : node_{node},
    checks_{node, std::move(health)},
    peers_{node.peers},
    groups_{node, std::move(find_group), peers_},
    started_ms_{unix_time_ms()},
    pages_{all_pages()} {}

std::vector<node_pages::page> node_pages::all_pages() {
  using enum node_checks::probe;
  return {
    {"/livez", [this](const auto& request) { check(liveness, request); }, true},
    {"/readyz", [this](const auto& request) { check(readiness, request); }, true},
    {"/", [this](const auto& request) { show_home(request); }},
    {"/metrics", [this](const auto& request) { request.answer(metrics()); }},
    {"/v1/status", [this](const auto& request) { show_status(request); }},
    {"/v1/overview", [this](const auto& request) { overview_.show(request); }},
    {"/v1/replicas", [this](const auto& request) { replica_map::show(node_, peers_, request); }},
    {"/v1/groups", [this](const auto& request) { list_groups(request); }},
    {"/v1/groups/*", [this](const auto& request) { groups_.show(request); }},
    {"/v1/groups/*/why", with_cluster(std::bind_front(&group_pages::explain, &groups_))},
    {"/v1/health", with_cluster(std::bind_front(show_health, std::cref(node_)))},
    {"/v1/actor-stats",
     [this](const auto& request) { request.answer({.body = actor_stats_json(node_)}); }},
    {"/v1/may-stop", with_cluster(std::bind_front(&stop_page::show, &stop_))},
  };
}

page_handler
node_pages::with_cluster(std::function<void(const admin_request&, cluster::service&)> run) {
  return [this, run = std::move(run)](const admin_request& request) {
    if (cluster_ != nullptr)
      run(request, *cluster_);
    else
      request.answer(to_response({errc::not_found, "this node doesn't judge groups"}));
  };
}

void node_pages::reserve_stop(const http::exchange_ptr& exchange) {
  with_cluster(std::bind_front(&stop_page::reserve, &stop_))({exchange});
}

void node_pages::serve(const http::exchange_ptr& exchange) const {
  if (!exchange->asked().refusal.empty()
      || (!mounted_.serve(exchange) && !(control_handler_ && control_handler_(exchange))))
    serve_own(exchange);
}

void node_pages::serve_own(const http::exchange_ptr& exchange) const {
  const auto& request = exchange->asked();
  admin_request routed{.exchange = exchange};
  const auto matches = [&](const page& route) {
    const auto name = match(route.path, request.path);
    routed.name = name.value_or("");
    return name && (request.refusal.empty() || route.is_public);
  };
  const auto found = std::find_if(pages_.begin(), pages_.end(), matches);
  if (found == pages_.end()) {
    routed.answer(request.refusal.empty()
                    ? refuse_unknown_path(request)
                    : refuse(request, 403, {errc::identity_mismatch, request.refusal}));
    return;
  }
  if (!is_read_method(request)) {
    auto response =
      refuse(request, 405, {errc::invalid_argument, "This page takes only GET, HEAD."});
    response.headers.emplace_back("Allow", "GET, HEAD");
    routed.answer(std::move(response));
    return;
  }
  for (const auto& [key, value] : http::parameters_of(request.query))
    routed.is_local |= key == "local";
  try {
    found->run(routed);
  } catch (...) {
    routed.answer(refuse(request, 500, {errc::invariant_violated, describe_thrown()}));
  }
}

void node_pages::close() {
  mounted_.close();
  groups_.close();
  peers_.close();
}

void node_pages::check(node_checks::probe kind, const admin_request& request) const {
  auto response = checks_.answer(kind, request.http_request().query);
  response.type = text_type;
  request.answer(std::move(response));
}

void node_pages::show_home(const admin_request& request) const {
  const home_page home{
    .report = node_report::of(node_, checks_, started_ms_, conditions_.all()),
    .paths = mounted_.paths(),
  };
  request.answer(home.answer());
}

void node_pages::show_status(const admin_request& request) {
  const auto respond = [this, request] {
    request.answer(
      {.body = node_report::of(node_, checks_, started_ms_, conditions_.all()).to_json()});
  };
  if (request.is_local)
    respond();
  else
    conditions_.refresh(respond);
}

void node_pages::list_groups(const admin_request& request) const {
  group_list::filter selection{.after = request.parameter("after"),
                               .only_trouble = request.parameter("only") == "trouble"};
  const auto limit = request.limit(selection.limit);
  if (!limit)
    return request.answer(
      to_response({errc::invalid_argument, "limit is a number of groups, as in limit=100"}));
  selection.limit = *limit;
  request.answer({.body = group_list::of(node_, selection).to_json()});
}

} // namespace caucus
