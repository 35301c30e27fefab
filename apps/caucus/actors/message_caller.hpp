#pragma once

#include "apps/caucus/actors/event_reader.hpp"
#include "apps/caucus/nodes/cluster_client.hpp"

#include <functional>

namespace caucus_tool {

/// Sends an exposed message to an actor, and retries on other nodes for as long as that is safe.
/// The role `caller` is sufficient. Calls block, and throw `failure` with the command's exit
/// status.
class message_caller {
public:
  /// The exit status if the message was executed and its handler returned an error.
  static constexpr int handler_failed_status = 4;

  struct idempotency {
    std::string key; ///< If empty, no key is sent.
    /// Whether to retry without the key if the actor doesn't support keys.
    bool is_optional = false;
  };

  message_caller(cluster_client client, std::chrono::milliseconds timeout)
    : client_{std::move(client)}, timeout_{timeout} {}

  /// Returns the handler's result as JSON.
  std::string call(outgoing_request request, idempotency retry);

  /// For a request that is safe to repeat. Returns the body, and keeps to the node that has
  /// answered.
  /// `timeout_status` is the exit status if there is no result, but a node may have executed it.
  std::string fetch(const outgoing_request& request, int timeout_status);
  /// Subscribes to a query and reconnects whenever the stream ends. Throws once no node has
  /// accepted the subscription within the timeout.
  [[noreturn]] void watch(const std::string& path,
                          const std::function<void(const event_reader::event&)>& on_event);

private:
  using time_point = blocking_request::time_point;

  struct attempt {
    enum class outcome_kind {
      accepted,    ///< Status 200.
      unreachable, ///< Nothing was sent.
      unavailable, ///< Not executed, but it may work later or elsewhere.
      refused,     ///< Not executed, and retrying won't help.
      failed,      ///< Executed, with an error.
      unknown,     ///< The message may have been executed.
    };
    outcome_kind outcome = outcome_kind::accepted;
    std::string text{}; ///< The error message for the user.
    std::string code{}; ///< The field `error` of the node's response.
    std::unique_ptr<blocking_request> connection{};
  };

  /// Reads the body only if the status isn't 200.
  attempt send(const caucus::endpoint& node, const outgoing_request& request, time_point deadline);
  static attempt read_error(blocking_request& connection, unsigned status, time_point deadline);
  /// Returns the node for the next attempt, and pauses after each round through all nodes. Returns
  /// nothing if time has run out, or if no node was reachable in the first round.
  std::optional<caucus::endpoint> next_node(time_point deadline);
  /// An error message that lists each node's most recent problem.
  [[nodiscard]] std::string describe_problems() const;

  cluster_client client_;
  const std::chrono::milliseconds timeout_;
  node_rotation rotation_;
  bool has_reached_node_ = false;
};

} // namespace caucus_tool
