#pragma once

#include "actors/node/node_runtime.hpp"
#include "caucus/detail/spelling/test_scheduler.hpp"
#include "caucus/node.hpp"
#include "testing/disk/memory_directory.hpp"
#include "testing/recording_logger.hpp"
#include "testing/simulated_services.hpp"
#include "transport/memory_network.hpp"

#include <functional>
#include <map>
#include <memory>

namespace caucus::testing {

/// Whole nodes in one actor system under a testing scheduler: real actors, log and recovery;
/// only files, network and time are ours. One seed decides everything, so a run can be repeated.
/// Which groups they have is up to the owner.
class virtual_nodes {
public:
  struct options {
    uint64_t nodes = 3;
    uint64_t seed = 1;
    std::function<void(node_options&)> adjust;
    /// Off where they are of two clusters: then two may lead in one term.
    bool is_one_cluster = true;
    /// Hears how long threads that only do slow work would be blocked; else they aren't.
    std::function<void(std::chrono::nanoseconds)> on_pause;
    /// Off: the nodes have no catalog, and only the owner's groups.
    bool has_directory = false;
    /// Called for each start of a node. May be null.
    std::function<std::shared_ptr<handler_probe>()> make_probe{};
  };

  explicit virtual_nodes(options how);
  ~virtual_nodes();

  /// Starts the node on its disk, whatever state that is in.
  result<void> start(uint64_t id);
  /// Starts a node as with `--join-at` of the node `at`. `key` stands for it here, and is its port;
  /// the cluster chooses its id.
  result<void> join(uint64_t key, uint64_t at);
  /// Starts all nodes as `caucus init` does. From then on they start with `join`.
  result<void> init();
  /// The power fails: the node is gone at once, and of what it hadn't synced a subset is kept.
  void crash(uint64_t id);
  /// An orderly stop.
  void stop(uint64_t id);

  /// One message handled or delivered, drawn from all that could be next; false if there is none.
  bool step();
  /// The node's next start finds, or makes, another directory than its peers know.
  void change_directory_of(uint64_t id) { ++directories_[id]; }

  /// What effects find at this HOST:PORT from now on; null: nobody.
  void publish(const std::string& address, caf::strong_actor_ptr who);

  void answer_calls(const std::string& destination, service_function answer,
                    const destination_options& how = {}) {
    services_->add(*outside_, destination, std::move(answer), how);
  }
  [[nodiscard]] simulated_services& services() { return *services_; }
  /// Everything that can happen without time passing.
  void settle();
  void advance(std::chrono::milliseconds time);
  /// Like `advance`, but skips the time between the timers of replicated actors.
  void jump(std::chrono::milliseconds time);
  /// Somebody sets all wall clocks: by so much they differ from the time that has passed.
  void set_clocks(std::chrono::nanoseconds ahead) noexcept { clocks_ahead_ = ahead; }
  /// Somebody sets one machine's wall clock: by so much it differs from the others.
  void set_clock(uint64_t id, std::chrono::nanoseconds ahead) { clock_errors_[id] = ahead; }
  /// The machine is suspended: none of the nodes' timers notices.
  void suspend(std::chrono::nanoseconds time) noexcept { suspended_ += time; }
  /// Lets time pass until `done`; false if it isn't within `limit` of virtual time.
  bool run_until(const std::function<bool()>& done,
                 std::chrono::milliseconds limit = std::chrono::seconds{30});

  [[nodiscard]] std::chrono::nanoseconds elapsed() { return scheduler_.clock().now() - begin_; }
  [[nodiscard]] uint64_t size() const noexcept { return how_.nodes; }
  [[nodiscard]] bool is_running(uint64_t id) const { return nodes_.contains(id); }
  [[nodiscard]] group_status status(const group_actor& group);
  /// The node that leads in the highest term and is followed by a majority, by what the replicas of
  /// a group say, each under its node's id; 0: none. `voters` 0: all nodes vote.
  [[nodiscard]] uint64_t leader(const std::map<uint64_t, group_actor>& replicas,
                                uint64_t voters = 0);
  /// What the node has logged, over all its starts.
  [[nodiscard]] const recording_logger& log(uint64_t id) const { return *logs_.at(id); }
  /// What all nodes have logged, in order: seconds since the start, node, line.
  [[nodiscard]] const std::string& log() const noexcept { return log_of_all_; }
  [[nodiscard]] memory_disk& disk(uint64_t id) { return *disks_.at(id); }
  [[nodiscard]] transport::memory_network& network() { return *network_; }
  [[nodiscard]] caf::actor_system& system() { return system_; }
  [[nodiscard]] node_runtime& node_of(uint64_t id) { return *nodes_.at(id); }
  [[nodiscard]] node_health health(uint64_t id) const { return nodes_.at(id)->health(); }
  /// Of every role change and every answered status so far: equal for equal runs.
  [[nodiscard]] uint64_t trace_hash() const noexcept { return trace_; }
  void trace(std::string_view event);
  /// Who led which group in which term, of all nodes and times; two in one term end the test.
  using group_term = std::pair<std::string, uint64_t>;
  [[nodiscard]] const std::map<group_term, uint64_t>& leaders() const noexcept { return leaders_; }

protected:
  /// Adds a line to the log of all nodes.
  void note(uint64_t id, std::string_view line);

private:
  class recording_events;

  struct config : caf::actor_system_config {
    config();
  };

  void add_machine(uint64_t id);
  result<void> start_with(uint64_t id, node_options with);
  result<shared_bytes> call_service(uint64_t at, std::string_view service_name,
                                    const shared_bytes& request);
  std::shared_ptr<node_environment> make_environment(uint64_t id);
  /// The earliest time at which a group that has a leader has something to do.
  [[nodiscard]] int64_t next_due_ns() const;
  [[nodiscard]] bool has_undelivered_messages() const;
  /// That has passed, as other machines have it.
  [[nodiscard]] int64_t now_ns() const;

  options how_;
  rng random_;
  uint64_t trace_ = 0;
  std::map<group_term, uint64_t> leaders_;
  std::shared_ptr<transport::memory_network> network_;
  std::map<uint64_t, std::unique_ptr<memory_disk>> disks_;
  std::map<uint64_t, std::shared_ptr<recording_logger>> logs_;
  std::string log_of_all_;
  config config_;
  caf::actor_system system_;
  test_scheduler& scheduler_;
  std::shared_ptr<simulated_services> services_ = std::make_shared<simulated_services>(system_);
  std::shared_ptr<outside::network> outside_ = std::make_shared<outside::network>(services_);
  caf::actor_clock::time_point begin_ = scheduler_.clock().now();
  std::chrono::nanoseconds clocks_ahead_{0};
  std::map<uint64_t, std::chrono::nanoseconds> clock_errors_;
  std::chrono::nanoseconds suspended_{0};
  std::map<uint64_t, std::shared_ptr<node_runtime>> nodes_;
  std::map<uint64_t, uint64_t> directories_; ///< How often each was changed.
  std::map<std::string, caf::strong_actor_ptr> published_;
  std::optional<caucus::cluster::founding_plan> plan_; ///< During `init`.
};

/// In `options::adjust`: which machine starts.
inline uint64_t key_of(const node_options& x) {
  return x.advertise ? x.advertise->port : x.id.value();
}

/// A hash that goes on from another.
uint64_t mix_text(uint64_t hash, std::string_view text);

} // namespace caucus::testing
