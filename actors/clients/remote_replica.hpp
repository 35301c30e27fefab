#pragma once

#include "actors/clients/client_codec.hpp"
#include "actors/clients/client_tags.hpp"
#include "actors/workers/mailboxless_actor.hpp"
#include "transport/visitors.hpp"

#include <atomic>
#include <mutex>
#include <unordered_map>

namespace caucus {

/// A client's proxy for a replica on a node. A `remote_group` sends it the same requests as it
/// would send to the replica's own handle. The proxy terminates when the connection ends or the
/// replica stops, and closes the connection when its last reference is dropped. Thread-safe.
class remote_replica final : public mailboxless_actor {
public:
  remote_replica(caf::actor_config& config, std::string group);
  ~remote_replica() override;

  /// Returns the listener for the connection, which holds only a weak reference to this proxy.
  [[nodiscard]] transport::client_listener_ptr make_listener() const;
  /// Call this once, before the first request.
  void set_link(transport::client_link_ptr link) { link_ = std::move(link); }

  /// Handles a frame from the node. Returns false on a protocol violation.
  bool on_answer(std::span<const std::byte> body, const std::shared_ptr<const void>& memory);
  void on_link_ended(const error& failure);
  const char* name() const override { return "distant_replica"; }

private:
  /// A request that awaits its answer.
  struct pending_request {
    caf::strong_actor_ptr sender;
    caf::message_id id;
    answer_tag expected = answer_tag::refused;
    size_t outcomes = 0;             ///< The size of the batch.
    std::vector<outcome> received{}; ///< The outcomes that have arrived so far.
  };

  void handle(caf::mailbox_element_ptr element, spelling::run_queue* host) override;
  template <class T>
  void send_request(const caf::mailbox_element& element, const T& message, answer_tag expected,
                    size_t outcomes = 0);
  /// Removes a pending request, which the caller must then respond to. Returns nothing if it has
  /// been removed already.
  std::optional<pending_request> extract_pending(uint64_t number);
  bool on_outcomes(uint64_t number, batch_outcomes& batch);
  static void refuse(const pending_request& pending, const client_refusal& refused);
  template <class T>
  static void respond(const pending_request& pending, T&& response) {
    pending.sender->get()->enqueue(
      spelling::element(nullptr, pending.id.response_id(), std::forward<T>(response)), nullptr);
  }

  const std::string group_;
  transport::client_link_ptr link_;
  std::atomic<uint64_t> body_bytes_max_; ///< The node's limit on a request's size.
  std::mutex mutex_;                     ///< Guards what follows.
  uint64_t last_number_ = 0;
  std::unordered_map<uint64_t, pending_request> pending_;
};

} // namespace caucus
