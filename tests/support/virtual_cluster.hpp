#pragma once

#include "testing/virtual_nodes.hpp"

#include <caf/event_based_actor.hpp>

#include <map>
#include <memory>
#include <optional>

namespace caucus::testing {

/// Counts: the state is the number of commands and a hash of all of them in order.
class tally_machine final : public state_machine {
public:
  apply_result apply(const apply_context& context, const shared_bytes& command) override;
  /// How many commands it has executed.
  [[nodiscard]] apply_result query(const shared_bytes& question) const override;
  [[nodiscard]] uint64_t digest() const override { return digest_; }
  [[nodiscard]] std::string describe() const override;
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view() const override;
  result<void> restore(snapshot_source& from) override;

private:
  uint64_t count_ = 0;
  uint64_t digest_ = 0;
};

using kept_outcomes = std::shared_ptr<std::vector<std::optional<outcome>>>;

/// To a recording client: something to ask.
struct recorded_request {
  std::function<void(caf::event_based_actor* self, const kept_outcomes& outcomes)> send;
};

/// A caller whose answers are kept in the order of its requests.
class recording_client {
public:
  explicit recording_client(caf::actor_system& system);
  ~recording_client();

  /// The position of its outcome.
  size_t propose(const group_actor& group, command what);
  size_t propose(const group_actor& group, std::string_view payload);
  size_t open(const group_actor& group);
  size_t close(const group_actor& group, uint64_t session);
  /// Any other request that is answered with an outcome.
  template <class T>
  size_t request(const group_actor& group, T what) {
    outcomes_->emplace_back();
    return send({[group, what, position = outcomes_->size() - 1](auto* self, const auto& outcomes) {
      self->request(group, caf::infinite, what)
        .then(
          [=](outcome& x) { (*outcomes)[position] = std::move(x); },
          [=](const caf::error&) { (*outcomes)[position] = outcome{.reason = errc::unreachable}; });
    }});
  }
  void cancel(const group_actor& group, caucus::cancel what);

  [[nodiscard]] const std::optional<outcome>& at(size_t position) const {
    return (*outcomes_)[position];
  }
  [[nodiscard]] size_t answered() const;
  [[nodiscard]] size_t committed() const;

private:
  size_t send(recorded_request what);

  caf::actor_system& system_;
  caf::actor self_;
  kept_outcomes outcomes_;
};

/// Virtual nodes with a group on each, "tally".
class virtual_cluster : public virtual_nodes {
public:
  struct options {
    uint64_t nodes = 3;
    uint64_t seed = 1;
    std::function<void(node_options&)> adjust;
    bool is_one_cluster = true;
    machine_factory machine = [] { return std::make_unique<tally_machine>(); };
    std::function<void(std::chrono::nanoseconds)> on_pause;
  };

  explicit virtual_cluster(options how);

  /// Starts the node and opens the group on it.
  result<void> start(uint64_t id);
  void start_all();
  void crash(uint64_t id);
  void stop(uint64_t id);

  [[nodiscard]] group_actor group(uint64_t id) const { return groups_.at(id); }
  using virtual_nodes::status;
  [[nodiscard]] group_status status(uint64_t id) { return status(group(id)); }
  /// The node that leads in the highest term and is followed by a majority; 0: none.
  [[nodiscard]] uint64_t leader() { return virtual_nodes::leader(groups_); }
  [[nodiscard]] const machine_factory& machine() const { return machine_; }

private:
  machine_factory machine_;
  std::map<uint64_t, group_actor> groups_;
};

} // namespace caucus::testing

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_support, 560)
CAUCUS_LOCAL_MESSAGE(caucus_support, caucus::testing::recorded_request)
CAUCUS_END_LOCAL_MESSAGES(caucus_support)
