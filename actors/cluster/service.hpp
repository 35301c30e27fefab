#pragma once

#include "actors/cluster/order_book.hpp"

namespace caucus::cluster {

class steward;

/// What is asked for a node.
enum class node_wish : uint8_t { drain, leave, remove, keep };

/// The cluster as the rest of a node sees it. The runtime owns it, and ends its two runners first.
/// Thread-safe; callbacks run on any thread, and mustn't wait.
class service {
public:
  struct setup {
    node_context& node;
    replica_host& host;
    runner_ptr runner;       ///< May block.
    runner_ptr calls_runner; ///< On a group worker.
  };

  explicit service(const setup& how);
  ~service();
  service(const service&) = delete;
  service& operator=(const service&) = delete;

  void start(std::vector<persistence::recovered_group> stored);
  void stop();

  result<void> offer(const std::string& kind, const handler_table& table);
  /// `done` hears the generation of the group, if there is one.
  void submit(order what, const callback<uint64_t>& done);
  void submit(node_wish what, uint64_t node, const callback<uint64_t>& done);
  /// A process wants to join: takes a `join_request`, gives a `join_answer`.
  void welcome(std::string_view request, const callback<shared_bytes>& done);

  /// A typed handle, which may outlive the node.
  caf::strong_actor_ptr make_handle(const std::string& name, uint64_t generation,
                                    std::span<const handler_row> messages);
  /// What another program talks to; null if the name isn't the cluster's business.
  caf::strong_actor_ptr front_for_visitor(const std::string& name);

  [[nodiscard]] const directory_copy& copy() const noexcept { return at_.copy; }

private:
  [[nodiscard]] result<void> check(const group_command& x) const;
  void post(order what, std::chrono::milliseconds patience, const callback<uint64_t>& done);
  caf::strong_actor_ptr make_front(const std::string& name, uint64_t generation,
                                   std::span<const handler_row> messages);

  workplace at_;
  std::unique_ptr<steward> steward_;
  std::shared_ptr<budget> orders_;
  std::shared_ptr<std::atomic<bool>> is_stopped_ = std::make_shared<std::atomic<bool>>(false);
  std::mutex mutex_; ///< Guards what follows.
  std::map<std::string, const handler_row*> offered_;
};

} // namespace caucus::cluster
