#pragma once

#include "actors/replicated/handles/replicated_client.hpp"
#include "actors/replicated/subscriptions/subscriber.hpp"
#include "actors/workers/mailboxless_actor.hpp"

#include <shared_mutex>

namespace caucus {

/// What users hold of a replicated actor, as its own typed interface: runs on the sender's thread,
/// turns the message into bytes and passes it on to the client. Once published, it also takes what
/// the clients of other programs say to its group (`caucus::connect`). Thread-safe.
class typed_handle final : public mailboxless_actor {
public:
  struct setup {
    handler_table table;
    client_actor client;
    std::shared_ptr<admission> room;
    uint64_t request_bytes_max = 0;
    error fault; ///< Why the actor could not be opened; then there is no client.
    /// The actor's group on this node, for who asks from a program without one. Null: there is
    /// none.
    group_actor group{};
    /// Whose it is, if it could not be opened: for who asks from elsewhere why.
    std::string name{};
    uint64_t node = 0;
    /// What the client speaks to, and how long it waits. Subscriptions use the same.
    group_actor subscribed_group{};
    std::chrono::milliseconds timeout{};
    version_gate gate{}; ///< Of `group`.
  };

  typed_handle(caf::actor_config& cfg, setup how);
  ~typed_handle() override;

  /// A message, of which queries are answered by these terms.
  void ask(caf::mailbox_element_ptr element, spelling::run_queue* host, reading_terms terms);
  /// The same for a message whose row is known. `prefix` goes before its bytes, and the answer
  /// appears to come from `answering`.
  void pass_on(caf::mailbox_element& asked, const handler_row& row, reading_terms terms,
               std::string_view prefix, caf::strong_actor_ptr answering);
  /// The same for a request that is bytes already. `done` runs on any thread, once, and mustn't
  /// wait.
  void submit(const handler_row& row, shared_bytes request,
              std::function<void(const outcome&)> done);
  void subscribe(const std::shared_ptr<subscriber>& who, shared_bytes query, uint32_t name_hash);
  /// Its group can't go on here: it ends, for whoever monitors it, and says why to who asks.
  void fail(error why);
  /// The same for one without a node of its own, whose replicas have all stopped: who asks is still
  /// served, for their nodes may be started again with a corrected program.
  void tell_stopped(const std::string& why);
  const char* name() const override { return "replicated"; }

protected:
  void on_unreachable() override;
  void on_cleanup(const caf::error& reason) override;

private:
  void handle(caf::mailbox_element_ptr element, spelling::run_queue* host) override;
  /// Takes the room for a request, and returns the client to send it to.
  result<client_actor> admit(const handler_row& row, size_t bytes);
  void finish_client();
  void end_subscriptions();
  /// Answers for a group that could not be opened.
  void answer_without_group(caf::mailbox_element& asked);
  /// CAF lets nobody ask an actor that has ended, and other programs want to know why it has: one
  /// that has stopped from its beginning takes its place, and its id.
  void leave_successor(const group_actor& group, error why);
  [[nodiscard]] client_actor client() const;
  [[nodiscard]] bool has_failed() const;
  [[nodiscard]] std::string why_not() const;
  /// Answers commands from elsewhere that this program can't read, and all that came with them;
  /// false if there are none.
  bool refuse_unreadable(caf::mailbox_element& asked);
  /// During an upgrade: answers requests from elsewhere that have to wait, or converts them. False
  /// if they go on.
  bool hold_or_convert(caf::mailbox_element_ptr& asked);
  void answer_distant(caf::mailbox_element_ptr& asked, spelling::run_queue* host);

  handler_table table_;
  std::shared_ptr<admission> room_;
  uint64_t request_bytes_max_;
  mutable std::shared_mutex mutex_; ///< Guards what follows.
  error fault_;
  client_actor client_;
  group_actor group_;
  group_actor subscribed_group_;
  subscription_hub_actor hub_; ///< Null until the first subscription.
  uint64_t last_subscription_ = 0;
  const std::chrono::milliseconds timeout_;
  const std::string name_;
  const uint64_t node_;
  const version_gate gate_;
};

} // namespace caucus
