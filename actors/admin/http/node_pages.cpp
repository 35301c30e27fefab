#include "actors/admin/http/node_pages.hpp"

#include "actors/admin/console/home_page.hpp"
#include "actors/admin/http/page_errors.hpp"
#include "actors/admin/status/actor_stats.hpp"
#include "actors/admin/status/group_list.hpp"
#include "actors/admin/status/replica_map.hpp"
#include "actors/workers/thrown.hpp"

#include <algorithm>
#include <charconv>

namespace caucus {

namespace {

constexpr std::string_view text_type = "text/plain; charset=utf-8";

/// What stands for `*` in the pattern, if the path fits it: nothing if there is no `*`.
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

/// Programs read what is below `/v1`, people the rest.
http::response refuse(const http::request& asked, unsigned status, const error& why) {
  auto told = asked.path.starts_with("/v1/")
                ? to_response(why)
                : http::response{.type = std::string{text_type}, .body = why.what + "\n"};
  told.status = status;
  return told;
}

int64_t since_1970_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

bool reads(const http::request& x) { return x.method == "GET" || x.method == "HEAD"; }

} // namespace

node_pages::node_pages(const node_context& node, std::function<node_health()> health,
                       group_finder find_group)
  : node_{node},
    find_group_{std::move(find_group)},
    checks_{node, std::move(health)},
    peers_{node},
    started_ms_{since_1970_ms()},
    pages_{all_pages()} {}

std::vector<node_pages::page> node_pages::all_pages() {
  using enum node_checks::question;
  return {
    {"/livez", [this](const auto& x) { check(lives, x); }, true},
    {"/readyz", [this](const auto& x) { check(is_ready, x); }, true},
    {"/", [this](const auto& x) { show_home(x); }},
    {"/metrics", [this](const auto& x) { x.answer(metrics_.answer(checks_.is_ready())); }},
    {"/v1/status", [this](const auto& x) { show_status(x); }},
    {"/v1/overview", [this](const auto& x) { overview_.show(x); }},
    {"/v1/replicas", [this](const auto& x) { replica_map::show(node_, peers_, x); }},
    {"/v1/groups", [this](const auto& x) { list_groups(x); }},
    {"/v1/groups/*", [this](const auto& x) { groups_.show(x); }},
    {"/v1/groups/*/why", [this](const auto& x) { groups_.explain(x); }},
    {"/v1/actor-stats", [this](const auto& x) { x.answer({.body = actor_stats_json(node_)}); }},
    {"/v1/may-stop", [this](const auto& x) { stop_.show(x); }},
  };
}

void node_pages::serve(const http::exchange_ptr& x) const {
  if (!x->asked().refusal.empty() || (!mounted_.serve(x) && !(steering_ && steering_(x))))
    serve_own(x);
}

void node_pages::serve_own(const http::exchange_ptr& x) const {
  const auto& asked = x->asked();
  page_visit visit{.exchange = x};
  const auto fits = [&](const page& one) {
    const auto name = match(one.path, asked.path);
    visit.name = name.value_or("");
    return name && (asked.refusal.empty() || one.is_public);
  };
  const auto found = std::find_if(pages_.begin(), pages_.end(), fits);
  if (found == pages_.end()) {
    visit.answer(
      asked.refusal.empty()
        ? refuse(asked, 404,
                 {errc::not_found, "There is nothing at this path. The page / says what there is."})
        : refuse(asked, 403, {errc::identity_mismatch, asked.refusal}));
    return;
  }
  if (!reads(asked)) {
    auto told = refuse(asked, 405, {errc::invalid_argument, "This page takes only GET, HEAD."});
    told.headers.emplace_back("Allow", "GET, HEAD");
    visit.answer(std::move(told));
    return;
  }
  for (const auto& [key, value] : http::parameters_of(asked.query))
    visit.is_local |= key == "local";
  try {
    found->run(visit);
  } catch (...) {
    visit.answer(refuse(asked, 500, {errc::invariant_violated, describe_thrown()}));
  }
}

void node_pages::close() {
  mounted_.close();
  groups_.close();
  stop_.close();
  peers_.close();
}

void node_pages::check(node_checks::question asked, const page_visit& x) const {
  auto told = checks_.answer(asked, x.asked().query);
  told.type = text_type;
  x.answer(std::move(told));
}

void node_pages::show_home(const page_visit& x) const {
  const home_page home{
    .now = node_report::of(node_, checks_, started_ms_, conditions_.all()),
    .paths = mounted_.paths(),
  };
  x.answer(home.answer());
}

void node_pages::show_status(const page_visit& x) {
  const auto tell = [this, x] {
    x.answer({.body = node_report::of(node_, checks_, started_ms_, conditions_.all()).to_json()});
  };
  if (x.is_local)
    tell();
  else
    conditions_.refresh(tell);
}

void node_pages::list_groups(const page_visit& x) const {
  group_list::question asked{.after = x.parameter("after"),
                             .only_trouble = x.parameter("only") == "trouble"};
  const auto limit = x.parameter("limit");
  const auto end = limit.data() + limit.size();
  if (!limit.empty() && std::from_chars(limit.data(), end, asked.limit).ptr != end)
    x.answer(to_response({errc::invalid_argument, "limit is a number of groups, as in limit=100"}));
  else
    x.answer({.body = group_list::of(node_, asked).to_json()});
}

} // namespace caucus
