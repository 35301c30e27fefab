#pragma once

#include "apps/caucus/nodes/cluster_access.hpp"
#include "apps/caucus/nodes/node_answer.hpp"
#include "apps/caucus/nodes/node_connection.hpp"

#include <memory>
#include <utility>

namespace caucus_tool {

/// Asks the nodes of a cluster, one after the other, until one answers. Nodes that weren't named
/// are learnt from those that were. Blocks.
class cluster_client {
public:
  using milliseconds = std::chrono::milliseconds;

  /// How long a node may be silent before the next one is asked.
  static constexpr milliseconds patience{1000};

  /// `timeout`: of a whole request. The error says what is wrong with the TLS files or the token's.
  static caucus::result<cluster_client> open(cluster_access access, milliseconds timeout);

  /// What changes nothing. The error names each node and why it doesn't help, or is the refusal of
  /// one that does.
  caucus::result<node_answer> get(const std::string& path, milliseconds silence = patience);
  /// The same from this node alone.
  caucus::result<node_answer> get_from(const caucus::endpoint& node, const std::string& path,
                                       milliseconds silence = patience);

  /// What changes something. It isn't sent again unless it certainly wasn't executed. Where that is
  /// open, the error's code says so (`may_be_executed`).
  caucus::result<node_answer> post(const std::string& path, const json& body);
  caucus::result<node_answer> post_to(const caucus::endpoint& node, const std::string& path,
                                      const json& body);
  /// For nodes that don't have a cluster yet, and so no status.
  caucus::result<node_answer> post_unprobed(const std::string& path, const json& body);
  static bool may_be_executed(caucus::errc x) noexcept;

  /// An answer of many bytes, of which none is read yet.
  caucus::result<std::unique_ptr<node_connection>>
  open_stream(const std::string& path, std::vector<caucus::endpoint> whom = {});

  /// By what the nodes say of each other.
  caucus::result<caucus::endpoint> address_of(uint64_t node);

  // For commands with their own rules for retries.
  [[nodiscard]] const std::vector<caucus::endpoint>& nodes() const noexcept { return nodes_; }
  /// Appends the nodes that the named ones know, once. A caller isn't told them.
  void discover_nodes();
  /// A connection for one request, with the certificate and the token.
  [[nodiscard]] caucus::result<std::unique_ptr<node_connection>>
  connect(const caucus::endpoint& node, node_connection::time_point until) const;

private:
  using time_point = node_connection::time_point;

  struct wish {
    node_request request;
    milliseconds silence;
    std::vector<caucus::endpoint> whom{}; ///< Empty: whoever answers.
    /// It may take the whole time, or can't be sent again: only a node that has just answered a
    /// question gets it. `silence` is of that question.
    bool is_long = false;
  };
  /// What came of one try with one node.
  struct attempt {
    enum class outcome {
      done,
      silent,    ///< It may answer if it gets more time.
      elsewhere, ///< Nothing was executed, and another node may do it.
      over,      ///< Asking others would be no use, or wrong.
    };
    outcome is = outcome::done;
    caucus::error why{};
    bool is_refusal = false; ///< The node has said it, not the connection.
    std::unique_ptr<node_connection> connection{};
  };

  cluster_client(cluster_access access, milliseconds timeout, caucus::tls::identity_ptr own,
                 std::string token)
    : named_{access.nodes},
      nodes_{std::move(access.nodes)},
      is_guess_{access.is_guess},
      timeout_{timeout},
      own_{std::move(own)},
      token_{std::move(token)} {}

  caucus::result<node_answer> ask(const wish& x);
  /// The answer's status was 200. `from`: who gave it.
  caucus::result<std::unique_ptr<node_connection>> reach(const wish& x, caucus::endpoint& from);
  attempt try_with(const caucus::endpoint& node, const wish& x, milliseconds silence);
  attempt send_to(const caucus::endpoint& node, const node_request& x, time_point until);
  attempt read_refusal(node_connection& from, unsigned status, const node_request& x,
                       time_point until);
  [[nodiscard]] caucus::error
  nobody(const std::vector<std::pair<caucus::endpoint, caucus::error>>& problems) const;
  /// Adds the nodes that a status names.
  void learn(const json& status);

  std::vector<caucus::endpoint> named_; ///< By the user.
  std::vector<caucus::endpoint> nodes_; ///< The one that answered last is the first.
  bool is_guess_;
  milliseconds timeout_;
  caucus::tls::identity_ptr own_;
  std::string token_;
  bool has_learnt_ = false;
};

} // namespace caucus_tool
