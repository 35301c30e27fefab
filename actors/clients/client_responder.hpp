#pragma once

#include "actors/clients/client_codec.hpp"
#include "actors/workers/mailboxless_actor.hpp"
#include "transport/visitors.hpp"

#include <atomic>
#include <functional>

namespace caucus {

/// Acts as the sender of a client's requests inside the node. Writes each response to the client's
/// connection, on the thread that delivers it. Thread-safe.
class client_responder final : public mailboxless_actor {
public:
  client_responder(caf::actor_config& config, transport::client_link_ptr link,
                   uint64_t body_bytes_max, std::function<uint64_t()> founding)
    : mailboxless_actor{config},
      link_{std::move(link)},
      body_bytes_max_{body_bytes_max},
      founding_{std::move(founding)} {}

  /// Counts a new pending request. Returns false if too many are pending already.
  [[nodiscard]] bool try_reserve();
  void refuse(uint64_t number, const client_refusal& refused);
  // Both functions complete a page request that was counted with `try_reserve`.
  void send_page(uint64_t number, const page_response& page);
  void refuse_page(uint64_t number, const client_refusal& refused);
  const char* name() const override { return "client_answers"; }

private:
  /// Forwards responses and ignores all other messages.
  void handle(caf::mailbox_element_ptr element, spelling::run_queue* host) override;
  void send(uint64_t number, const spelling::content& content);

  const transport::client_link_ptr link_;
  const uint64_t body_bytes_max_;
  const std::function<uint64_t()> founding_; ///< Returns the cluster's founding id. May be null.
  std::atomic<size_t> pending_{0};
};

} // namespace caucus
