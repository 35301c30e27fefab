#pragma once

#include "actors/modules/calls/call_executor.hpp"
#include "actors/modules/mail/outgoing_queues.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space incoming_stream{'i'};

} // namespace caucus::key_spaces

namespace caucus::heads {

inline constexpr modules::head_id mail{10};

} // namespace caucus::heads

namespace caucus::modules {

/// Takes the messages that are outside calls.
class outside_route {
public:
  /// `is_in_doubt`: the service may have executed it before.
  virtual void add(messaging::envelope call, bool is_in_doubt) = 0;
  /// False for a message that is no outside call.
  [[nodiscard]] virtual bool is_full_for(const handlers::addressed_message& x) const = 0;

protected:
  ~outside_route() = default;
};

/// The messages between replicated actors: what the group has sent, how far it has executed each
/// stream, and the holds of backups (ADR 0039).
class mail final : public machine_module {
public:
  /// What a receiver has made of one message.
  struct execution {
    std::string result{};               ///< The value that the handler returned, as bytes.
    std::optional<std::string> error{}; ///< The handler's, or why it didn't run.
    bool is_deferred = false;           ///< The receiver will send the answer itself.
  };
  /// What a snapshot has besides the records.
  struct stored_mail {
    messaging::outgoing_queues outgoing;
    std::map<uint64_t, int64_t> holds{}; ///< By id: until when, by the log's time.
    bool has_received = false;
  };

  mail(machine_context& context, call_executor& calls, const versions& version, pauses& paused,
       dead_letters& letters);

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override;
  [[nodiscard]] result<void> admit(const change_set& change) const override;
  [[nodiscard]] bool has_full_queue() const override { return head.outgoing.has_full_queue(); }
  void commit(change_set& change) override;
  void publish(actor_gauge& gauge) override;
  void count_unexported(std::map<std::string, uint64_t>& counts) const override {
    counts["undelivered_messages"] = head.outgoing.size();
  }
  void describe_actor(std::string_view actor, nlohmann::json& page) const override;
  void on_first_layout() override { allow_lanes(); }
  void on_restore() override;

  /// Call this before the first command.
  void route_outside_calls(outside_route& to) noexcept { outside_ = &to; }
  /// `is_in_doubt` is as in `outside_route`.
  void send(messaging::envelope x, bool is_in_doubt = false);
  /// Executes a message, or parks it if its receiver is paused. `position` is that in its entry,
  /// from 1.
  void receive(const messaging::envelope& x, uint64_t position, handling how);
  /// Executes a message although its receiver may be paused. False: it was deferred, and is parked.
  bool execute(const messaging::envelope& x, uint64_t position, handling how, bool shares_command);
  /// Sends the answer, if the sender has asked for this one.
  void conclude(messaging::envelope x, const execution& outcome);

  stored_mail head;

private:
  void allow_lanes() { head.outgoing.set_opens_lanes(context_.shard && context_.layout); }
  [[nodiscard]] uint64_t cause_of(const change_set& change, size_t position) const;
  /// Pauses an actor that answers a message with several although it has a huge backlog.
  void pause_if_flooding(const change_set& change);

  // mail_delivery.cpp
  /// Receives those messages that are the next ones of their stream.
  result<messaging::receipt> deliver(messaging::delivery x, handling how);
  [[nodiscard]] std::string describe_delivery(const messaging::delivery& x,
                                              uint64_t position) const;
  [[nodiscard]] bool is_receiver(const handlers::addressed_message& x) const;
  execution run(const messaging::envelope& x, uint64_t position, bool shares_command);
  result<void> settle(const messaging::settlement& receipts);
  void resolve(const messaging::resolution& x);
  bool change_hold(const messaging::hold& x);
  [[nodiscard]] bool is_held() const;
  /// Refuses during a hold. Otherwise it forgets the expired holds, whose backups then fail.
  result<void> pass_holds();

  machine_context& context_;
  call_executor& calls_;
  const versions& versions_;
  pauses& pauses_;
  dead_letters& letters_;
  outside_route* outside_ = nullptr;
  bool has_news_for_relay_ = false;
};

} // namespace caucus::modules
