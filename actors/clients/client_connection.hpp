#pragma once

#include "actors/clients/client_messages.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "transport/visitors.hpp"

#include <functional>
#include <map>

namespace caucus {

/// The node's end of a connection from a client, which is a program that runs no node itself.
/// Forwards the client's requests to replicated actors. The connection owns this object and calls
/// it on its own thread.
class client_connection final : public transport::client_listener {
public:
  struct setup {
    caf::actor_system* system = nullptr;
    /// Returns the handle of this node's replicated actor with that name, or the reason why there
    /// is none.
    std::function<result<caf::strong_actor_ptr>(const std::string&)> find;
    uint64_t frame_bytes_max = 0;
    node_id self{};
    /// Serves requests for the node's own pages. Null if the node has none.
    http::request_handler pages{};
    std::function<uint64_t()> founding{}; ///< Returns the cluster's founding id. May be null.
  };

  client_connection(setup settings, transport::client_link_ptr link);

  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>& memory) override;
  void on_end(const error& failure) override;

private:
  void serve_page(uint64_t number, const page_request& page);
  void forward(client_request& request, const caf::strong_actor_ptr& replica);
  /// Arranges for the client to be notified when the replica stops.
  void watch(const std::string& group, const caf::strong_actor_ptr& replica);

  const setup setup_;
  const transport::client_link_ptr link_;
  const caf::strong_actor_ptr responder_; ///< A `client_responder`.
  /// The replicas that the client has used, by group.
  std::map<std::string, caf::strong_actor_ptr> replicas_;
};

} // namespace caucus
