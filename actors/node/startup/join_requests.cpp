#include "actors/node/startup/join_requests.hpp"

#include "base/feature_level.hpp"
#include "caucus/peer_client.hpp"

namespace caucus {

namespace {

result<shared_bytes> call_service(const node_context& node, const endpoint& where,
                                  std::string_view service_name, const std::string& request) {
  constexpr std::chrono::milliseconds timeout{950};
  const auto payload = shared_bytes::copy_of(request);
  if (node.environment->call_service)
    return node.environment->call_service(where, service_name, payload);
  const auto client = peer_client::open(node.options, timeout);
  const auto ended = client ? client->send_command(where, service_name, payload) : client.reason();
  if (!ended)
    return ended.reason();
  return ended->kind == outcome_kind::committed ? result{ended->reply}
                                                : error{ended->reason, ended->detail};
}

} // namespace

result<cluster::entry_answer> ask_to_enter(const node_context& node, const endpoint& where,
                                           const cluster::entry_request& request) {
  const auto answer = call_service(node, where, cluster::entry_service_name, to_bytes(request));
  return answer ? cluster::read_entry_answer(answer->view()) : answer.reason();
}

result<cluster::join_answer> ask_to_join(const node_context& node, const endpoint& where,
                                         const cluster::join_request& request) {
  const auto answer = call_service(node, where, cluster::join_service_name, to_bytes(request));
  return answer ? cluster::read_join_answer(answer->view()) : answer.reason();
}

void add_join_failure(error& all, const endpoint& where, error why) {
  if (why.code == errc::no_such_group)
    why.what =
      std::string{"that node is older than release 0.3.0: "} + feature_level::how_to_upgrade;
  const auto place = to_string(where) + ": ";
  all.code = why.code;
  all.what.append(all.what.empty() ? "can't join at " : "; nor at ")
    .append(why.what.starts_with(place) ? "" : place)
    .append(why.what);
}

} // namespace caucus
