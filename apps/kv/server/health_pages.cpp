#include "apps/kv/server/health_pages.hpp"

#include "apps/kv/protocol/json_text.hpp"
#include "transport/http/percent.hpp"

#include <algorithm>
#include <map>

namespace kv {

namespace {

constexpr std::string_view not_caught_up = "no leader has brought this node up to date";

bool has_parameter(const caucus::http::exchange& exchange, std::string_view name,
                   std::optional<std::string_view> value = std::nullopt) {
  const auto parameters = caucus::http::parameters_of(exchange.asked().query);
  return std::any_of(parameters.begin(), parameters.end(), [&](const auto& parameter) {
    return parameter.first == name && (!value || parameter.second == *value);
  });
}

/// Returns the checks that a path such as `/readyz` or `/readyz/non_learner` stands for.
std::vector<std::string_view> checks_of(std::string_view path) {
  static const std::multimap<std::string_view, std::string_view> checks{
    {"/livez", "serializable_read"},
    {"/readyz", "data_corruption"},
    {"/readyz", "serializable_read"},
    {"/readyz", "linearizable_read"},
    {"/readyz", "non_learner"}};
  std::vector<std::string_view> found;
  for (const auto& [page, check] : checks)
    if (path == page || path == std::string{page} + '/' + std::string{check})
      found.push_back(check);
  return found;
}

/// Why each check that has failed has done so.
using probe_failures = std::map<std::string_view, std::string>;
/// Only a warning in a probe: the files of all nodes often break together.
constexpr std::string_view security_files_check = "security_files";

void answer_probe(const caucus::http::exchange_ptr& exchange,
                  const std::vector<std::string_view>& checks, const probe_failures& failures) {
  std::string details;
  bool is_ok = true;
  for (const auto check : checks) {
    const auto failure = failures.find(check);
    is_ok = is_ok && failure == failures.end();
    details += failure == failures.end()
                 ? "[+]" + std::string{check} + " ok\n"
                 : "[-]" + std::string{check} + " failed: " + failure->second + "\n";
  }
  if (const auto files = failures.find(security_files_check); files != failures.end())
    details += "[+]" + std::string{files->first} + " warning: " + files->second + "\n";
  if (is_ok)
    details = (has_parameter(*exchange, "verbose") ? details : "") + "ok\n";
  exchange->answer(
    {.status = is_ok ? 200U : 503U, .type = "text/plain; charset=utf-8", .body = details});
}

} // namespace

bool health_pages::serve(const caucus::http::exchange_ptr& exchange) const {
  const auto& request = exchange->asked();
  const bool is_probe = request.path.starts_with("/livez") || request.path.starts_with("/readyz");
  auto checks = is_probe ? checks_of(request.path) : std::vector<std::string_view>{};
  if (request.path != "/version" && request.path != "/health" && checks.empty())
    return false;
  std::erase_if(checks,
                [&](std::string_view check) { return has_parameter(*exchange, "exclude", check); });
  if (request.method != "GET" && request.method != "HEAD")
    exchange->answer({.status = 405, .type = "", .headers = {{"Allow", "GET"}}});
  else if (is_probe)
    serve_probe(exchange, checks);
  else if (request.path == "/health")
    serve_health(exchange);
  else
    exchange->answer({.body = R"({"etcdserver":")" + std::string{api_version}
                              + R"(","etcdcluster":")" + std::string{api_minor_version}
                              + R"(","storage":")" + std::string{api_minor_version} + R"("})"});
  return true;
}

void health_pages::serve_health(const caucus::http::exchange_ptr& exchange) const {
  const auto fail = [exchange](std::string_view reason) {
    exchange->answer(
      {.status = 503, .body = R"({"health":"false","reason":)" + to_json_text(reason) + "}"});
  };
  if (!gate_->is_open())
    return fail(not_caught_up);
  if (cluster_->leader() == 0 && !has_parameter(*exchange, "serializable", "true"))
    return fail("no leader");
  // Liveness probes ask with `serializable`. They must pass, because the node couldn't start again.
  const auto problems = file_problems_();
  const auto warning = problems.empty() ? "" : "SECURITY_FILES: " + problems;
  if (!warning.empty() && !has_parameter(*exchange, "serializable", "true")
      && !has_parameter(*exchange, "exclude", "SECURITY_FILES"))
    return fail(warning);
  ask<store_about>(
    store_->local,
    [exchange, fail, warning](const answer_origin& origin, const store_about& about) {
      for (const auto& alarm : about.active_alarms(origin.member))
        if (const std::string name = alarm.type == alarm_type::corrupt ? "CORRUPT" : "NOSPACE";
            !has_parameter(*exchange, "exclude", name))
          return fail("ALARM " + name);
      exchange->answer({.body = R"({"health":"true","reason":)" + to_json_text(warning) + "}"});
    },
    [fail](const api_error& error) { fail(error.text); }, about_atom_v);
}

/// A node that is only waiting for its state is alive, because a restart wouldn't help it.
void health_pages::serve_probe(const caucus::http::exchange_ptr& exchange,
                               const std::vector<std::string_view>& checks) const {
  const auto on_local_read = [self = *this, exchange, checks](probe_failures failures) {
    if (auto problems = self.file_problems_(); !problems.empty())
      failures[security_files_check] = std::move(problems);
    if (self.cluster_->is_learner())
      failures["non_learner"] = "not supported for learner";
    if (!self.gate_->is_open())
      failures["linearizable_read"] = not_caught_up;
    if (!self.gate_->is_open()
        || std::count(checks.begin(), checks.end(), "linearizable_read") == 0)
      return answer_probe(exchange, checks, failures);
    self.ask<store_about>(
      self.store_->linearizable,
      [=](const answer_origin&, const store_about&) { answer_probe(exchange, checks, failures); },
      [=](const api_error& error) {
        auto all = failures;
        all["linearizable_read"] = error.text;
        answer_probe(exchange, checks, all);
      },
      about_atom_v);
  };
  ask<store_about>(
    store_->local,
    [on_local_read](const answer_origin&, const store_about& about) {
      probe_failures failures;
      for (const auto& alarm : about.alarms)
        if (alarm.type == alarm_type::corrupt)
          failures["data_corruption"] = "alarm activated: CORRUPT";
      on_local_read(std::move(failures));
    },
    [on_local_read](const api_error&) {
      on_local_read({{"serializable_read", "this node's replica doesn't answer"}});
    },
    about_atom_v);
}

} // namespace kv
