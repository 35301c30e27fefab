#include "actors/admin/cluster_report.hpp"
#include "actors/admin/page_visit.hpp"
#include "actors/admin/refused_request.hpp"
#include "actors/admin/steering.hpp"
#include "actors/cluster/service.hpp"
#include "transport/http/percent.hpp"

#include <charconv>

namespace caucus {

// The other half of steering: the cluster's nodes and groups.

namespace {

using cluster::group_verb;
using cluster::node_wish;

constexpr auto node_wishes =
  std::to_array<std::pair<std::string_view, node_wish>>({{"drain", node_wish::drain},
                                                         {"leave", node_wish::leave},
                                                         {"remove", node_wish::remove},
                                                         {"keep", node_wish::keep}});
constexpr auto group_wishes =
  std::to_array<std::pair<std::string_view, group_verb>>({{"begin", group_verb::begin},
                                                          {"close", group_verb::close},
                                                          {"delete", group_verb::erase},
                                                          {"hold", group_verb::hold},
                                                          {"release", group_verb::release}});

/// Of the path `ROOT/WHAT/VERB`.
template <class Verb, size_t Count>
std::optional<std::pair<std::string_view, Verb>>
wish_in(std::string_view path, std::string_view root,
        const std::array<std::pair<std::string_view, Verb>, Count>& verbs) {
  const auto slash = path.find('/', root.size());
  for (const auto& [word, verb] : verbs)
    if (path.starts_with(root) && slash != std::string_view::npos && path.substr(slash + 1) == word)
      return std::pair{path.substr(root.size(), slash - root.size()), verb};
  return std::nullopt;
}

/// 0 if it is none.
uint64_t whole_number(std::string_view text) {
  uint64_t number = 0;
  return std::from_chars(text.data(), text.data() + text.size(), number).ptr
             == text.data() + text.size()
           ? number
           : 0;
}

cluster::callback<uint64_t> answering_with(const http::exchange_ptr& x,
                                           std::function<std::string()> body) {
  return [x, body = std::move(body)](const result<uint64_t>& told) {
    if (told)
      return x->answer(json_answer(body()));
    const auto& why = told.reason();
    const bool is_wrong = why.code == errc::invalid_argument || why.code == errc::invalid_option;
    x->answer(is_wrong ? refused_request(400, why) : refused_request(refusal(why.code, why.what)));
  };
}

} // namespace

bool steering::serve_cluster(const http::exchange_ptr& x) const {
  const auto& path = x->asked().path;
  if (const auto asked =
        wish_in(path, "/v1/groups/", std::array{std::pair{std::string_view{"why"}, true}});
      asked && how_.cluster && x->asked().method == "GET") {
    const auto told = cluster_report{*how_.node, (*how_.cluster)->copy()}.why_unasked(
      http::from_percent(asked->first).value_or(""));
    if (!told.empty())
      x->answer(json_answer(told));
    return !told.empty();
  }
  const auto of_node = wish_in(path, "/v1/nodes/", node_wishes);
  const auto of_group = wish_in(path, "/v1/groups/", group_wishes);
  const bool reads = path == "/v1/cluster" || path == "/v1/cluster/groups";
  if (!reads && !of_node && !of_group)
    return false;
  if (!(reads && x->asked().method == "GET") && is_refused(x, reads ? "GET" : "POST"))
    return true;
  if (!how_.cluster) {
    x->answer(refused_request(409, how_.cluster.reason()));
    return true;
  }
  auto& service = **how_.cluster;
  const cluster_report report{*how_.node, service.copy()};
  if (reads) {
    show_cluster(x);
  } else if (of_node) {
    if (const auto id = whole_number(of_node->first))
      service.submit(of_node->second, id, answering_with(x, [report] { return report.nodes(); }));
    else
      x->answer(refused_request(400, {errc::malformed, "a node's id is a number from 1"}));
  } else if (auto command = of_group->second == group_verb::begin
                              ? how_.read_begin(x->asked().body)
                              : cluster::group_command{of_group->second}) {
    command->name = http::from_percent(of_group->first).value_or("");
    const auto known = service.copy().find(command->name);
    const bool was_placed = !known || is_placed(known->generation);
    service.submit(*command, answering_with(x, [report, name = command->name, was_placed] {
      return report.group(name, was_placed);
    }));
  } else {
    x->answer(refused_request(400, command.reason()));
  }
  return true;
}

void steering::show_cluster(const http::exchange_ptr& x) const {
  constexpr uint64_t listed_max = 1000;
  auto& service = **how_.cluster;
  const page_visit visit{x};
  const auto limit = visit.parameter("limit").empty()
                       ? listed_max
                       : std::min(whole_number(visit.parameter("limit")), listed_max);
  if (limit == 0)
    return x->answer(refused_request(
      400, {errc::invalid_argument, "limit is a number of groups, as in limit=100"}));
  const auto answer =
    answering_with(x, [report = cluster_report{*how_.node, service.copy()}, visit, limit] {
      return visit.asked().path == "/v1/cluster"
               ? report.nodes()
               : report.groups(visit.parameter("prefix"), visit.parameter("after"), limit);
    });
  if (visit.parameter("fresh") == "true")
    service.submit(cluster::lookup{}, answer);
  else
    answer(uint64_t{0});
}

} // namespace caucus
