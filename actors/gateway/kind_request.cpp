#include "actors/gateway/kind_request.hpp"

#include "actors/admin/http/cross_site.hpp"
#include "actors/data/data_model.hpp"
#include "actors/gateway/actor_browser.hpp"
#include "actors/gateway/paths.hpp"
#include "actors/users/session.hpp"
#include "transport/http/media_type.hpp"
#include "transport/http/percent.hpp"

#include <charconv>

namespace caucus::gateway {

namespace {

constexpr std::string_view index_route = "indexes/";

kind_request open_kind(const http::exchange_ptr& exchange, const std::string& kind,
                       const actor_finder& finder) {
  const auto type = finder.type_of(kind);
  if (!type)
    throw refused_request{failure_of(type.reason())};
  if (*type != kind_type::named)
    throw refused_request{"'" + kind + "' isn't a kind of named actors"};
  const auto table = finder.cluster().find_offered(kind);
  if (!table)
    throw refused_request{
      failure_of(error{errc::not_member, "this node's program doesn't offer the kind '" + kind
                                           + "'; ask another node"})};
  if (!http::from_percent(exchange->asked().query))
    throw refused_request{"the query isn't percent-encoded"};
  return {exchange, table, finder.cluster().reach_kind(kind, table->rows),
          http::parameters_of(exchange->asked().query)};
}

/// A form of another site can't send this type, and its scripts are refused.
void check_post(const http::exchange& exchange, const node_options& options) {
  if (auto why = cross_site_refusal(exchange, options); !why.empty())
    throw refused_request{failure{403, "identity_mismatch", std::move(why)}};
  if (!http::is_media_type(exchange.header("Content-Type"), "application/json"))
    throw refused_request{failure{415, "unsupported_media_type",
                                  "POST needs the header 'Content-Type: application/json'"}};
}

} // namespace

void kind_request::allow_parameters(std::initializer_list<std::string_view> names) const {
  std::set<std::string_view> seen;
  for (const auto& [name, value] : parameters) {
    if (std::ranges::find(names, name) == names.end())
      throw refused_request{"'" + name.substr(0, actor_name_bytes_max)
                            + "' isn't a known parameter"};
    if (name != "equal" && !seen.insert(name).second)
      throw refused_request{"'" + name + "' is given twice"};
  }
}

std::optional<std::string> kind_request::find(std::string_view name) const {
  for (const auto& [key, value] : parameters)
    if (key == name)
      return value;
  return std::nullopt;
}

uint64_t kind_request::number(std::string_view name, uint64_t by_default) const {
  const auto digits = find(name).value_or(std::to_string(by_default));
  const auto* end = digits.data() + digits.size();
  uint64_t value = 0;
  if (const auto read = std::from_chars(digits.data(), end, value);
      read.ptr != end || read.ec != std::errc{})
    throw refused_request{"'" + std::string{name} + "' must be a whole number"};
  return value;
}

void kind_request::refuse(const refusal& why, outcome_kind outcome) const {
  const failure made{why.status, why.code, why.message, outcome, {}, why.status > 400};
  exchange->answer(to_response(users::visitor_of(*exchange) != nullptr ? for_visitor(made) : made));
}

void kind_request::answer_lines(std::string lines, const std::string& end) const {
  auto response = to_response(std::move(lines) + "{" + end + "}");
  response.type = "application/x-ndjson";
  exchange->answer(std::move(response));
}

std::string page_end(const std::string& cursor, bool has_more) {
  return R"("cursor":")" + cursor + R"(","has_more":)" + (has_more ? "true" : "false");
}

bool serve_kind_data(const http::exchange_ptr& exchange, const actor_finder& finder,
                     const peer_context& peers) {
  const auto& path = exchange->asked().path;
  const bool is_for_caller = path.starts_with(search_root);
  const auto root = is_for_caller ? std::string{search_root} : std::string{kinds_path} + "/";
  const auto slash = path.find('/', root.size());
  if (!path.starts_with(root) || (slash == path.npos && !is_for_caller))
    return false;
  const auto route = std::string{is_for_caller ? index_route : ""}
                     + (slash == path.npos ? "" : path.substr(slash + 1));
  const bool takes_get = route.starts_with(index_route) || route == "changes" || route == "export"
                         || route == "workflow";
  const bool takes_post = route == "changes" || route == "feed" || route == "import"
                          || route == "refill-indexes" || route == "workflow";
  if (!takes_get && !takes_post)
    return false;
  const auto& method = exchange->asked().method;
  if (method == "POST" ? !takes_post : method != "GET" || !takes_get) {
    exchange->answer(method_not_allowed(!takes_post ? "GET"
                                        : takes_get ? "GET, POST"
                                                    : "POST",
                                        "this path doesn't take that method"));
    return true;
  }
  try {
    if (method == "POST")
      check_post(*exchange, peers.node->options);
    auto request = open_kind(
      exchange, http::from_percent(path.substr(root.size(), slash - root.size())).value_or(""),
      finder);
    request.has_level_15 = peers.gate->level() >= feature_level::release_0_4;
    if (route == "changes" && !finder.streams()->add_waiting(exchange))
      return true;
    if (route == "changes")
      serve_changes(request);
    else if (route == "workflow")
      serve_workflow(request);
    else if (route == "feed")
      serve_feed_settings(request);
    else if (route == "refill-indexes")
      serve_refill(request);
    else if (route == "export")
      serve_export(request);
    else if (route == "import")
      serve_import(request, *peers.node);
    else
      serve_search(request, http::from_percent(route.substr(index_route.size())).value_or(""),
                   finder.pages());
  } catch (const refused_request& refused) {
    exchange->answer(to_response(refused.why));
  }
  return true;
}

} // namespace caucus::gateway
