#include "actors/admin/control/cluster_requests.hpp"
#include "actors/admin/control/refused_request.hpp"
#include "actors/admin/control/steering.hpp"
#include "actors/admin/http/page_visit.hpp"
#include "actors/admin/status/cluster_report.hpp"
#include "actors/cluster/service.hpp"
#include "transport/http/percent.hpp"

namespace caucus {

// The other half of steering: the cluster's nodes and groups.

namespace {

using cluster::group_verb;
using cluster::node_request;

constexpr auto node_verbs =
  std::to_array<std::pair<std::string_view, node_request>>({{"drain", node_request::drain},
                                                            {"leave", node_request::leave},
                                                            {"remove", node_request::remove},
                                                            {"keep", node_request::keep}});
constexpr auto placed_group_verbs =
  std::to_array<std::pair<std::string_view, group_verb>>({{"begin", group_verb::begin},
                                                          {"configure", group_verb::configure},
                                                          {"close", group_verb::close},
                                                          {"delete", group_verb::erase},
                                                          {"hold", group_verb::hold},
                                                          {"release", group_verb::release}});

} // namespace

bool steering::serve_cluster(const http::exchange_ptr& x) const {
  const auto& path = x->asked().path;
  if (const auto asked =
        match_verb(path, "/v1/groups/", std::array{std::pair{std::string_view{"why"}, true}});
      asked && how_.cluster && x->asked().method == "GET") {
    const auto told = cluster_report{*how_.node, (*how_.cluster)->copy()}.why_unasked(
      http::from_percent(asked->first).value_or(""));
    if (!told.empty())
      x->answer(json_answer(told));
    return !told.empty();
  }
  const auto of_node = match_verb(path, "/v1/nodes/", node_verbs);
  const auto of_group = match_verb(path, "/v1/groups/", placed_group_verbs);
  const bool reads = path == "/v1/cluster" || path == "/v1/cluster/groups";
  if (!reads && !of_node && !of_group)
    return false;
  auto* reached = cluster_for(x, reads ? "GET" : "POST");
  if (reached == nullptr)
    return true;
  auto& service = *reached;
  const cluster_report report{*how_.node, service.copy()};
  if (reads) {
    show_cluster(x);
  } else if (of_node) {
    if (const auto id = whole_number(of_node->first))
      service.submit(of_node->second, id, answering_with(x, [report] { return report.nodes(); }));
    else
      x->answer(refused_request(400, {errc::malformed, "a node's id is a number from 1"}));
  } else if (auto command = of_group->second == group_verb::begin ? how_.read_begin(x->asked().body)
                            : of_group->second == group_verb::configure
                              ? how_.read_configure(x->asked().body)
                              : cluster::group_command{of_group->second}) {
    command->name = http::from_percent(of_group->first).value_or("");
    const auto known = service.copy().find(command->name);
    const bool was_placed = !known || is_placed(known->generation);
    const bool is_kind = command->verb == group_verb::configure && !known;
    service.submit(*command, answering_with(x, [report, name = command->name, was_placed, is_kind] {
      return is_kind ? report.kind(name) : report.group(name, was_placed);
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
