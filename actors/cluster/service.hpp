#pragma once

#include "actors/cluster/calls/handle_factory.hpp"
#include "actors/cluster/common/cluster_context.hpp"
#include "actors/skips/skip_rule.hpp"
#include "caucus/named_actors.hpp"

#include <caf/actor_system.hpp>

namespace caucus::cluster {

/// What an operator asks for a node.
enum class node_request : uint8_t { drain, leave, remove, keep };

/// The cluster as the rest of a node sees it: it starts the cluster's actors and passes requests to
/// them. The runtime ends the actors before it destroys this. Thread-safe; callbacks run on any
/// thread, and mustn't wait.
class service final : public replica_observer {
public:
  struct setup {
    caf::actor_system& system;
    cluster_context context;                         ///< Without the handles of the actors.
    spelling::run_queue* own_thread;                 ///< For the actors that may block.
    std::vector<spelling::run_queue*> group_workers; ///< For those on the path of commands.
    spelling::run_queue* health_thread; ///< For those that have to answer while others block.
    spelling::run_queue* comparer_thread = nullptr; ///< It waits for the disk.
    std::function<void(const caf::actor&)> on_spawn;
    founding_plan plan{};
    std::vector<std::shared_ptr<guest_queue>> client_homes{}; ///< See `handle_factory::homes`.
    spelling::run_queue* calls_thread = nullptr; ///< Null on a node without destinations.
  };

  using table_ptr = std::shared_ptr<const handler_table>;
  using offered_kinds = std::map<std::string, table_ptr, std::less<>>;

  explicit service(const setup& how);

  /// Call this before the port opens, or peers would take the node for an empty one. The node isn't
  /// ready until these groups are open.
  void report_stored(const std::vector<persistence::recovered_group>& stored);
  /// Call this before anybody can ask whether the node is ready: a new disk must get its replicas.
  void withhold_readiness();
  /// `stored`: the catalog and the placed groups, as the log has them.
  void start(std::vector<persistence::recovered_group> stored, std::set<group_id> deleted);
  void stop();

  void on_elected(const std::string& group, uint64_t generation) override;
  void on_failed(const std::string& group, uint64_t generation) override;
  /// Takes messages for `calls_group`.
  void on_call(group_received parts) const;

  result<void> offer(const std::string& kind, const handler_table& table);
  result<void> offer_actors(const std::string& kind, handler_table table, const kind_options& how);
  /// Null: this node's program doesn't offer the kind.
  [[nodiscard]] table_ptr find_offered(std::string_view kind) const;
  [[nodiscard]] offered_kinds offered() const;
  void note_own_group(own_group_opened x) const;

  /// `done` hears the incarnation of the group, if there is one.
  void submit(std::variant<lookup, node_command, group_command> what,
              const callback<uint64_t>& done);
  void submit(node_request what, uint64_t node, const callback<uint64_t>& done);
  void submit(recovery_request what, const callback<recovery_plan>& done);
  void submit(backup_part what, const callback<uint64_t>& done);
  void submit(import_request what, const callback<uint64_t>& done);
  void submit(balance_request what, const callback<balance_report>& done);
  void submit(kinds_request what, const callback<kind_reports>& done);
  void submit(facts_request what, const callback<std::optional<group_facts>>& done);
  void submit(trouble_request what, const callback<trouble_list>& done);
  void submit(stop_question what, const callback<stop_advice>& done);
  void submit(stop_cancellation what, const callback<uint64_t>& done);
  /// The request's key may also be the name of one of the program's own actors.
  void submit(upgrade_request what, const callback<uint64_t>& done);

  /// Answers a process that isn't a node yet (service_admission.cpp). `service_name` is
  /// `join_service_name` or `entry_service_name`.
  void admit(std::string_view service_name, std::string_view request,
             const callback<shared_bytes>& done);

  /// A typed handle, which may outlive the node.
  caf::strong_actor_ptr make_handle(const std::string& name, uint64_t incarnation,
                                    std::span<const handler_row> messages);
  /// The client behind the handles of a kind's named actors. It may outlive the node, too.
  std::shared_ptr<kind_client> reach_kind(const std::string& kind,
                                          std::span<const handler_row> messages);
  /// For `machine_services::on_messages`.
  [[nodiscard]] std::function<void(const actor_board::gauge_ptr&)> line_to_relay() const;
  [[nodiscard]] std::function<void(const actor_board::gauge_ptr&)> line_to_call_runner() const;
  /// What another program talks to; null if the name isn't the cluster's business.
  caf::strong_actor_ptr proxy_for_visitor(const std::string& name);

  [[nodiscard]] skips::replica_report report_execution(const std::string& group) const;
  /// Waits for the disk. After a decision or release, a stopped placed group is opened again.
  [[nodiscard]] result<void> take_skip_step(const std::string& group, skips::skip_step asked,
                                            const skips::handler_call& call) const;

  [[nodiscard]] const catalog_copy& copy() const noexcept { return *context_.copy; }
  /// Nothing until this node knows it. A copy from before the node's start doesn't count.
  [[nodiscard]] std::optional<issuer_record> issuer_in_force() const;
  [[nodiscard]] const health_board& verdicts() const noexcept { return *context_.verdicts; }
  [[nodiscard]] upgrades::program_registry& programs() const noexcept { return *context_.programs; }
  /// The key of a kind, or else that of an own actor with this name.
  [[nodiscard]] std::string version_key(const std::string& name) const;

private:
  /// Makes the registry, with what the data directory has of it.
  void open_programs(const std::shared_ptr<caf::weak_actor_ptr>& coordinator);
  [[nodiscard]] result<void> check(const group_command& x) const;
  /// A kind has either shards or placed groups.
  [[nodiscard]] result<void> check_beside_shards(const std::string& name) const;
  /// Limits how many requests wait.
  template <class T, class Actor, class Request>
  void post(const Actor& whom, Request what, const callback<T>& done);
  void post(catalog_request what, const callback<uint64_t>& done);
  [[nodiscard]] handle_factory handles() const;

  void answer_join(const join_request& x, const callback<shared_bytes>& done);
  void answer_entry(const entry_request& x, const callback<shared_bytes>& done);
  [[nodiscard]] result<void> check_cluster_name(const std::string& name) const;
  [[nodiscard]] address_book known_addresses() const;
  [[nodiscard]] join_answer admission_of(uint64_t id) const;

  caf::actor_system& system_;
  cluster_context context_;
  const founding_plan plan_;
  const std::vector<std::shared_ptr<guest_queue>> client_homes_;
  std::vector<caf::actor> actors_;
  std::shared_ptr<budget> requests_;
  std::shared_ptr<std::atomic<bool>> is_stopped_ = std::make_shared<std::atomic<bool>>(false);
  mutable std::mutex mutex_; ///< Guards what follows.
  offered_kinds offered_;
  std::map<std::pair<std::string, const handler_row*>, std::shared_ptr<kind_client>> kind_clients_;
};

} // namespace caucus::cluster
