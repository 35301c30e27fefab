#include "apps/caucus/nodes/cluster_client.hpp"

#include "actors/node/access/token_file.hpp"
#include "base/base64.hpp"
#include "base/printable.hpp"
#include "transport/tls/private_file.hpp"
#include "transport/tls/user_secret.hpp"

#include <algorithm>

namespace caucus_tool {

using caucus::endpoint;
using caucus::errc;
using caucus::error;
using caucus::result;
using std::chrono::steady_clock;

namespace {

constexpr size_t nodes_max = 128; ///< The maximum size of a cluster.

/// Whether the error concerns only the node that returned it, so that another node may succeed.
bool is_node_specific(errc code) {
  return code == errc::not_leader || code == errc::no_leader || code == errc::stopping
         || code == errc::no_such_group || code == errc::not_member || code == errc::handing_over
         || code == errc::storage_full || code == errc::version_mismatch || code == errc::not_found;
}

/// A failed read has no unknown outcome, so this replaces the codes that would claim one.
error as_read_error(error reason) {
  if (cluster_client::may_be_executed(reason.code))
    reason.code = errc::unreachable;
  return reason;
}

result<std::string> read_token_file(const std::string& path) {
  const auto file = caucus::saved_text::read(path, caucus::token_file_bytes_max);
  auto token = file ? caucus::parse_own_token(*file) : result<std::string>{file.reason()};
  if (!token)
    return error{token.reason().code, "token-file " + caucus::tls::shown_private_path(path) + ": "
                                        + token.reason().what};
  return token;
}

} // namespace

bool cluster_client::may_be_executed(errc code) noexcept {
  return static_cast<uint8_t>(code) >= 32 && static_cast<uint8_t>(code) < 96;
}

result<cluster_client> cluster_client::open(cluster_access access, milliseconds timeout) {
  caucus::tls::identity_ptr identity;
  if (access.tls != caucus::tls::identity_files{}) {
    auto read = caucus::tls::identity::read(access.tls);
    if (!read)
      return std::move(read).reason();
    identity = *std::move(read);
  }
  auto token = access.token_file.empty() ? std::string{} : read_token_file(access.token_file);
  if (!token)
    return std::move(token).reason();
  return cluster_client{std::move(access), timeout, std::move(identity), *std::move(token)};
}

result<std::unique_ptr<blocking_request>> cluster_client::connect(const endpoint& node,
                                                                  time_point deadline) const {
  bool has_tried_user_secret = false;
  const auto encrypt = [&](int socket) -> caucus::transport::layer_ptr {
    auto own = identity_;
    if (!own && token_.empty()) {
      own = caucus::tls::user_identity_for(socket);
      has_tried_user_secret = own != nullptr;
    }
    return own ? std::make_shared<caucus::tls::session>(own, socket,
                                                        caucus::tls::expected_node{node.host, {}})
               : nullptr;
  };
  // Nothing is executed before the connection exists, so a short timeout is safe here.
  deadline = std::min(deadline, steady_clock::now() + default_node_timeout);
  auto connection = std::make_unique<blocking_request>(node);
  auto connected = connection->connect(encrypt, deadline);
  if (!connected && has_tried_user_secret && connected.reason().code != errc::timeout) {
    // The node is insecure, or has other credentials and will say so.
    connection = std::make_unique<blocking_request>(node);
    connected = connection->connect({}, deadline);
  }
  if (!connected)
    return std::move(connected).reason();
  // Without TLS the token goes only to addresses that the user has chosen, such as admin ports.
  if (!token_.empty()
      && (identity_
          || std::find(configured_nodes_.begin(), configured_nodes_.end(), node)
               != configured_nodes_.end()))
    connection->authorize("Bearer " + token_);
  if (!login_.empty()) {
    std::string basic = "Basic ";
    caucus::append_base64(basic, login_);
    connection->authorize(std::move(basic));
  }
  return connection;
}

void cluster_client::discover_nodes() {
  if (std::exchange(has_discovered_, true))
    return;
  for (const auto& node : configured_nodes_) {
    const auto deadline = steady_clock::now() + default_node_timeout;
    const auto probe = send_to(node, {"/v1/status?local"}, deadline);
    if (probe.is_refusal)
      return;
    if (probe.connection)
      if (const auto text = probe.connection->read_all(deadline))
        return add_nodes_from(json::parse(*text, nullptr, false));
  }
}

result<node_response> cluster_client::get(const std::string& path, milliseconds node_timeout) {
  return fetch_json({{path}, node_timeout});
}

result<node_response> cluster_client::get_from(const endpoint& node, const std::string& path,
                                               milliseconds node_timeout) {
  return fetch_json({{path}, node_timeout, {node}});
}

result<node_response> cluster_client::get_once(const endpoint& node, const std::string& path,
                                               milliseconds node_timeout) {
  return fetch_json({.request = {path},
                     .node_timeout = std::min(node_timeout, timeout_),
                     .targets = {node},
                     .retries_slow_nodes = false});
}

result<node_response> cluster_client::post(const std::string& path, const json& body) {
  return fetch_json({{path, body.dump()}, default_node_timeout, {}, true});
}

result<node_response> cluster_client::post_to(const endpoint& node, const std::string& path,
                                              const json& body) {
  return fetch_json({{path, body.dump()}, default_node_timeout, {node}, true});
}

result<node_response> cluster_client::post_without_probe(const std::string& path, const json& body,
                                                         std::vector<endpoint> targets) {
  return fetch_json({{path, body.dump()}, timeout_, std::move(targets)});
}

result<std::unique_ptr<blocking_request>>
cluster_client::open_stream(const std::string& path, std::vector<endpoint> targets) {
  endpoint responder;
  return send_with_failover({{path}, default_node_timeout, std::move(targets), true}, responder);
}

result<endpoint> cluster_client::address_of(uint64_t node) {
  const auto status = get("/v1/status");
  if (!status)
    return status.reason();
  std::string known;
  for (const auto& entry : array_field(status->fields, "nodes")) {
    const auto id = static_cast<uint64_t>(int_field(entry, "node"));
    if (id == node)
      return address_in_list(*status, entry);
    known += (known.empty() ? "" : ", ") + std::to_string(id);
  }
  return error{errc::not_found,
               "the cluster has no node " + std::to_string(node) + "; its nodes are " + known};
}

result<node_response> cluster_client::fetch_json(const request_plan& plan) {
  node_response response;
  const auto connection = send_with_failover(plan, response.from);
  if (!connection)
    return connection.reason();
  const auto read_failure = [&](const error& reason) {
    const error unknown_outcome{errc::leadership_lost,
                                to_string(response.from) + ": " + reason.what};
    return plan.request.body ? unknown_outcome : as_read_error(unknown_outcome);
  };
  auto text = (*connection)->read_all(steady_clock::now() + timeout_);
  if (!text)
    return read_failure(text.reason());
  response.text = text->substr(0, text->find_last_not_of("\r\n") + 1);
  response.fields = json::parse(response.text, nullptr, false);
  if (!response.fields.is_object())
    return read_failure(
      {errc::malformed, "its answer isn't a Caucus node's; is this the right port?"});
  if (plan.request.path == "/v1/status")
    add_nodes_from(response.fields);
  return response;
}

result<std::unique_ptr<blocking_request>>
cluster_client::send_with_failover(const request_plan& plan, endpoint& responder) {
  const auto deadline = steady_clock::now() + timeout_;
  std::optional<error> refusal;
  node_rotation rotation;
  auto targets = plan.targets;
  for (auto& target : targets)
    target = prefer_configured(target);
  rotation.add(targets.empty() ? nodes_ : targets);
  std::vector<endpoint> slow_nodes;
  auto node_timeout = plan.node_timeout;
  bool may_discover = plan.targets.empty(); // Whether newly discovered nodes are tried too.
  while (!rotation.is_round_over()) {
    const auto node = rotation.next();
    auto last_attempt = try_node(node, plan, node_timeout);
    if (last_attempt.outcome == attempt::outcome_kind::succeeded) {
      responder = node;
      if (const auto known = std::find(nodes_.begin(), nodes_.end(), responder);
          plan.targets.empty() && known != nodes_.end())
        std::rotate(nodes_.begin(), known, known + 1);
      return std::move(last_attempt.connection);
    }
    if (last_attempt.outcome == attempt::outcome_kind::give_up) {
      if (!last_attempt.is_refusal)
        last_attempt.reason.what = to_string(node) + ": " + last_attempt.reason.what;
      return plan.request.body ? last_attempt.reason : as_read_error(last_attempt.reason);
    }
    if (last_attempt.is_refusal && may_discover && !std::exchange(has_discovered_, true))
      (void)get_from(node, "/v1/status"); // Discovers other nodes to try.
    if (last_attempt.is_refusal && (!refusal || refusal->code == errc::no_such_group))
      refusal = last_attempt.reason;
    rotation.record_problem(last_attempt.reason.what);
    if (last_attempt.outcome == attempt::outcome_kind::timed_out && plan.retries_slow_nodes)
      slow_nodes.push_back(node);
    if (may_discover)
      rotation.add(nodes_);
    const auto remaining = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
    if (rotation.is_round_over() && !slow_nodes.empty() && !refusal
        && remaining > plan.node_timeout) {
      // No node has responded quickly. The nodes that timed out share the remaining time.
      node_timeout = remaining / static_cast<int>(slow_nodes.size());
      rotation.restart(std::exchange(slow_nodes, {}));
      may_discover = false;
    }
  }
  if (!refusal && plan.targets.size() == 1) // No other node could answer in its place.
    return error{errc::unreachable, rotation.describe_problems({})};
  if (!refusal)
    return unreachable_error(rotation);
  return plan.request.body ? *refusal : as_read_error(*refusal);
}

cluster_client::attempt cluster_client::try_node(const endpoint& node, const request_plan& plan,
                                                 milliseconds node_timeout) {
  if (plan.needs_probe) {
    const auto deadline = steady_clock::now() + node_timeout;
    auto probe = send_to(node, {"/v1/status?local"}, deadline);
    if (probe.outcome != attempt::outcome_kind::succeeded) {
      probe.reason = as_read_error(probe.reason); // Only the probe was sent.
      return probe;
    }
    (void)probe.connection->read_all(deadline);
    node_timeout = timeout_;
  }
  return send_to(node, plan.request, steady_clock::now() + node_timeout);
}

cluster_client::attempt cluster_client::send_to(const endpoint& node,
                                                const outgoing_request& request,
                                                time_point deadline) {
  using outcome_kind = attempt::outcome_kind;
  const auto failed_attempt = [&](const error& reason) {
    return attempt{
      reason.code == errc::timeout ? outcome_kind::timed_out : outcome_kind::try_next_node, reason};
  };
  auto connection = connect(node, deadline);
  if (!connection)
    return failed_attempt(
      {request.body ? errc::unreachable : connection.reason().code, connection.reason().what});
  const auto status = (*connection)->ask(request, deadline);
  if (!status && request.body)
    return {outcome_kind::give_up,
            {status.reason().code == errc::timeout ? errc::timeout : errc::leadership_lost,
             status.reason().what}};
  if (!status)
    return failed_attempt(status.reason());
  if (*status == 200)
    return {outcome_kind::succeeded, {}, false, *std::move(connection)};
  return read_refusal(**connection, *status, request, deadline);
}

cluster_client::attempt cluster_client::read_refusal(blocking_request& connection, unsigned status,
                                                     const outgoing_request& request,
                                                     time_point deadline) {
  const auto text = connection.read_all(deadline);
  const auto fields = text ? json::parse(*text, nullptr, false) : json{};
  const auto name = string_field(fields, "error");
  auto code = caucus::parse_errc(name).value_or(errc::invalid_argument); // Such as `bad_request`.

  // The message may quote a name that contains a line break.
  auto message = caucus::printable(string_field(fields, "message"));
  if (message.empty())
    message = explain(code);
  if (bool_field(fields, "is_unknown_path"))
    message = "the node runs an older release of Caucus, which doesn't have this command";
  // The body isn't a JSON error: it is plain text, or comes from another server.
  if (name.empty()) {
    message = text ? text->substr(0, std::min(text->find('\n'), size_t{300})) : "";
    message =
      "it answers with status " + std::to_string(status) + (message.empty() ? "" : ": " + message);
    code = status == 404 ? errc::version_mismatch : errc::invalid_argument;
    if (status == 404)
      message = "it has no page " + request.path.substr(0, request.path.find('?'))
                + "; is this not its port for peers?";
  } else if (message.empty()) {
    message = name;
  }
  if (status == 401)
    login_refusal_ = message;
  // A server error leaves the outcome of a change unknown, unless its code says otherwise.
  if (request.body && status >= 500 && !is_not_executed(code) && !may_be_executed(code))
    code = errc::timeout;
  // After a server error, such as a failed backup, only a read may go to another node.
  const bool may_try_next = is_node_specific(code) || (status < 500 ? name.empty() : !request.body);
  return {may_try_next ? attempt::outcome_kind::try_next_node : attempt::outcome_kind::give_up,
          {code, message},
          !name.empty()};
}

error cluster_client::unreachable_error(const node_rotation& tried) const {
  auto text = tried.describe_problems("no node answers");
  if (!uses_default_address_ && tried.problem_count() == 1)
    text += "\nIf this node is down, name another one of the cluster: --nodes HOST:PORT,…";
  if (uses_default_address_)
    text += "\nSay where the nodes are: --nodes HOST:PORT,… or the variable CAUCUS_NODES, with "
            "the addresses of --join-at or --members";
  return {errc::unreachable, text};
}

endpoint cluster_client::prefer_configured(const endpoint& listed) {
  if (configured_nodes_.size() == 1 || std::ranges::contains(configured_nodes_, listed))
    return listed;
  if (!configured_by_listed_) {
    configured_by_listed_.emplace();
    for (const auto& node : configured_nodes_)
      if (const auto status = get_once(node, "/v1/status?local", default_node_timeout))
        configured_by_listed_->emplace(string_field(status->fields, "address"), node);
  }
  const auto found = configured_by_listed_->find(to_string(listed));
  return found != configured_by_listed_->end() ? found->second : listed;
}

void cluster_client::add_nodes_from(const json& status) {
  has_discovered_ = true;
  if (!token_.empty() && !identity_) // Nodes with tokens require TLS on the ports that they name.
    return;
  for (const auto& entry : array_field(status, "nodes")) {
    const auto node = caucus::parse_endpoint(string_field(entry, "address"));
    const bool is_usable = node && node->port != 0 && !is_unspecified(*node);
    if (is_usable && nodes_.size() < nodes_max
        && std::find(nodes_.begin(), nodes_.end(), *node) == nodes_.end())
      nodes_.push_back(*node);
  }
}

} // namespace caucus_tool
