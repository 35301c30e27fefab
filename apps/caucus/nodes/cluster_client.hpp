#pragma once

#include "apps/caucus/nodes/cluster_access.hpp"
#include "apps/caucus/nodes/node_response.hpp"
#include "transport/http/blocking_request.hpp"
#include "transport/http/node_rotation.hpp"

#include <map>
#include <memory>
#include <optional>
#include <utility>

namespace caucus_tool {

using caucus::http::blocking_request;
using caucus::http::node_rotation;
using caucus::http::outgoing_request;

/// A blocking HTTP client that tries the nodes of a cluster in turn until one responds. It starts
/// with the configured addresses and discovers the other nodes from their responses.
class cluster_client {
public:
  using milliseconds = std::chrono::milliseconds;

  /// How long a node may take to respond before the next node is tried.
  static constexpr milliseconds default_node_timeout{1000};
  /// For pages for which the node first queries other nodes, which may not respond.
  static constexpr milliseconds diagnosis_timeout{3000};

  /// Loads the TLS files and the token, and fails if one of them is unusable. `timeout` applies to
  /// each request as a whole.
  static caucus::result<cluster_client> open(cluster_access access, milliseconds timeout);

  /// Sends a read-only request to any node. On failure, returns a node's error response or, if
  /// there was none, an error that lists each node's problem.
  caucus::result<node_response> get(const std::string& path,
                                    milliseconds node_timeout = default_node_timeout);
  /// Like `get`, but tries only `node`.
  caucus::result<node_response> get_from(const caucus::endpoint& node, const std::string& path,
                                         milliseconds node_timeout = default_node_timeout);
  /// Like `get_from`, but a node that times out doesn't get the rest of the client's timeout.
  caucus::result<node_response> get_once(const caucus::endpoint& node, const std::string& path,
                                         milliseconds node_timeout);

  /// Sends a request that changes state. It goes to another node only if it certainly wasn't
  /// executed. If the outcome is unknown, `may_be_executed` is true for the error's code.
  caucus::result<node_response> post(const std::string& path, const json& body);
  caucus::result<node_response> post_to(const caucus::endpoint& node, const std::string& path,
                                        const json& body);
  /// Like `post`, but doesn't first probe the node's status, which a node without a cluster doesn't
  /// serve. Tries `targets`, or all nodes if that is empty.
  caucus::result<node_response> post_without_probe(const std::string& path, const json& body,
                                                   std::vector<caucus::endpoint> targets = {});
  /// Whether a request that failed with `code` may have been executed nevertheless.
  static bool may_be_executed(caucus::errc code) noexcept;

  /// Requests a large response, and returns the connection from which to read its body. Tries
  /// `targets`, or all nodes if that is empty.
  caucus::result<std::unique_ptr<blocking_request>>
  open_stream(const std::string& path, std::vector<caucus::endpoint> targets = {});

  /// Looks up a node's address in the cluster's status.
  caucus::result<caucus::endpoint> address_of(uint64_t node);

  // The following functions serve commands that have their own retry rules.

  [[nodiscard]] const std::vector<caucus::endpoint>& nodes() const noexcept { return nodes_; }
  /// Adds the nodes that the configured nodes know, unless that was done before. Finds none with
  /// the role `caller`, which may not read the status.
  void discover_nodes();
  /// The message of the last response with status 401. Empty if there was none.
  [[nodiscard]] const std::string& login_refusal() const { return login_refusal_; }

  /// Opens a connection for one request, with the client's certificate and token.
  [[nodiscard]] caucus::result<std::unique_ptr<blocking_request>>
  connect(const caucus::endpoint& node, blocking_request::time_point deadline) const;

private:
  using time_point = blocking_request::time_point;

  /// A request, and the rules for choosing the node that gets it.
  struct request_plan {
    outgoing_request request;
    milliseconds node_timeout;
    std::vector<caucus::endpoint> targets{}; ///< The nodes to try. If empty, all nodes are tried.
    /// Set if the request may take the whole timeout or can't be repeated. It is then sent only to
    /// a node that has just answered a status probe, and `node_timeout` applies to that probe.
    bool needs_probe = false;
    bool retries_slow_nodes = true;
  };
  /// The result of sending a request to one node.
  struct attempt {
    enum class outcome_kind {
      succeeded,
      timed_out,     ///< The node may still respond if it gets more time.
      try_next_node, ///< Nothing was executed, and another node may succeed.
      give_up,       ///< Trying other nodes would be useless or unsafe.
    };
    outcome_kind outcome = outcome_kind::succeeded;
    caucus::error reason{};
    bool is_refusal = false; ///< The error comes from the node's response, not from the connection.
    std::unique_ptr<blocking_request> connection{};
  };

  cluster_client(cluster_access access, milliseconds timeout, caucus::tls::identity_ptr identity,
                 std::string token)
    : configured_nodes_{access.nodes},
      nodes_{std::move(access.nodes)},
      uses_default_address_{access.uses_default_address},
      timeout_{timeout},
      identity_{std::move(identity)},
      token_{std::move(token)},
      login_{std::move(access.login)} {}

  /// Sends the request and parses the response's body.
  caucus::result<node_response> fetch_json(const request_plan& plan);
  /// Tries nodes until one responds with status 200, stores that node's address in `responder`, and
  /// returns the connection with the body unread.
  caucus::result<std::unique_ptr<blocking_request>> send_with_failover(const request_plan& plan,
                                                                       caucus::endpoint& responder);
  attempt try_node(const caucus::endpoint& node, const request_plan& plan,
                   milliseconds node_timeout);
  attempt send_to(const caucus::endpoint& node, const outgoing_request& request,
                  time_point deadline);
  attempt read_refusal(blocking_request& connection, unsigned status,
                       const outgoing_request& request, time_point deadline);
  [[nodiscard]] caucus::error unreachable_error(const node_rotation& tried) const;
  /// The address that the user has given for the node that the cluster lists at `listed`, or else
  /// `listed`. That may be a proxy which passes only the traffic between nodes.
  caucus::endpoint prefer_configured(const caucus::endpoint& listed);
  /// Adds the nodes that a response of `/v1/status` lists.
  void add_nodes_from(const json& status);

  std::vector<caucus::endpoint> configured_nodes_; ///< The addresses that the user gave.
  /// The same by the addresses that these nodes advertise, once they have been asked.
  std::optional<std::map<std::string, caucus::endpoint>> configured_by_listed_;
  /// All known nodes, beginning with the one that responded last.
  std::vector<caucus::endpoint> nodes_;
  bool uses_default_address_;
  milliseconds timeout_;
  caucus::tls::identity_ptr identity_;
  std::string token_;
  std::string login_;
  std::string login_refusal_;
  bool has_discovered_ = false;
};

} // namespace caucus_tool
