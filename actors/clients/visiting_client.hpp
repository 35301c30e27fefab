#pragma once

#include "actors/clients/client_messages.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "transport/visitors.hpp"

#include <functional>
#include <map>

namespace caucus {

/// A program without a node, as the node sees it that it has connected to: passes its requests on
/// to the handles of replicated actors. Belongs to its connection and lives on that one's thread.
class visiting_client final : public transport::client_listener {
public:
  struct setup {
    caf::actor_system* system = nullptr;
    /// The handle of this node's replicated actor with that name, or why there is none.
    std::function<result<caf::strong_actor_ptr>(const std::string&)> find;
    uint64_t frame_bytes_max = 0;
    node_id self{};
    /// Answers requests for the node's own pages. Null: it has none.
    http::request_handler pages{};
    std::function<uint64_t()> founding{}; ///< Of the node's cluster. Null: it isn't known.
  };

  visiting_client(setup how, transport::client_link_ptr link);

  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>& memory) override;
  void on_end(const error& why) override;

private:
  void show_page(uint64_t number, const page_request& what);
  void pass_on(client_request& x, const caf::strong_actor_ptr& to);
  /// From now on the program hears if the actor's replica here has ended.
  void watch(const std::string& group, const caf::strong_actor_ptr& replica);

  const setup how_;
  const transport::client_link_ptr link_;
  const caf::strong_actor_ptr answers_; ///< A `client_answers`.
  /// Whom it has asked something.
  std::map<std::string, caf::strong_actor_ptr> known_;
};

} // namespace caucus
