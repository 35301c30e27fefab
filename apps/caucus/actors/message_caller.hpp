#pragma once

#include "apps/caucus/actors/event_reader.hpp"
#include "apps/caucus/nodes/cluster_client.hpp"

#include <functional>

namespace caucus_tool {

/// Sends an exposed message to one node after the other, as long as repeating it is safe. It needs
/// no more than the role `caller`. Blocks, and throws `failure` with the command's exit status.
class message_caller {
public:
  /// The message was executed, and its handler has returned an error.
  static constexpr int handler_failed_status = 4;

  struct idempotency {
    std::string key;          ///< Empty: none.
    bool is_optional = false; ///< The call goes on without the key if the actor can't keep one.
  };

  message_caller(cluster_client cluster, std::chrono::milliseconds timeout)
    : cluster_{std::move(cluster)}, timeout_{timeout} {}

  /// @returns the result, as JSON.
  std::string call(node_request request, idempotency retry);

  /// Subscribes to a query, and reconnects until no node has accepted for the time of the timeout.
  [[noreturn]] void watch(const std::string& path,
                          const std::function<void(const event_reader::event&)>& on_event);

private:
  using time_point = node_connection::time_point;

  struct attempt {
    enum class outcome {
      accepted,    ///< Status 200.
      unreachable, ///< Nothing was sent.
      unavailable, ///< Not executed, but it may work later or elsewhere.
      refused,     ///< Not executed, for good.
      failed,      ///< Executed, with an error.
      unknown,
    };
    outcome is = outcome::accepted;
    std::string text{}; ///< What went wrong, for people.
    std::string code{}; ///< The node's `error`.
    std::unique_ptr<node_connection> connection{};
  };

  /// Reads the body only if the status isn't 200.
  attempt send(const caucus::endpoint& node, const node_request& request, time_point until);
  static attempt read_error(node_connection& from, unsigned status, time_point until);
  /// The node for the next attempt, after a pause if each has had one. None: the time is over, or
  /// no node has ever been reached.
  std::optional<caucus::endpoint> next_node(time_point deadline);
  void note_problem(const caucus::endpoint& node, const attempt& tried);
  /// The last problem of each node.
  [[nodiscard]] std::string problems() const;

  cluster_client cluster_;
  const std::chrono::milliseconds timeout_;
  size_t next_ = 0; ///< Index in the cluster's nodes.
  bool has_reached_node_ = false;
  std::vector<std::pair<caucus::endpoint, std::string>> problems_;
};

} // namespace caucus_tool
