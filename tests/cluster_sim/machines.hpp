#pragma once

#include "actors/cluster/service.hpp"
#include "testing/virtual_nodes.hpp"
#include "tests/cluster_sim/history_checker.hpp"
#include "tests/cluster_sim/journal.hpp"

namespace caucus::cluster_sim {

using cluster::node_set;

/// What runs on the machines.
struct program {
  std::function<void(node_options&)> adjust;
  std::function<void(node&)> on_start;
  std::function<void(node&)> on_upgraded_start{};
  std::function<std::shared_ptr<handler_probe>()> make_probe{}; ///< For each start of a node.
};

/// Offers the kind of the journals, and opens a journal of its own. With zones, the machines take
/// turns in three of them.
program journal_program(bool has_zones = false);

/// The machines of one simulated cluster, and what can happen to them. A machine has a key, which
/// is also its port; the cluster chooses the ids.
class machines : public testing::virtual_nodes {
public:
  /// `uses_init`: as with `caucus init`. Otherwise the founders have `--members`.
  machines(uint64_t seed, uint64_t founders, bool uses_init, program what = journal_program());
  ~machines();
  machines(const machines&) = delete;
  machines& operator=(const machines&) = delete;

  /// False if the node doesn't start, as when nobody answers it.
  bool try_start(uint64_t key, uint64_t via);
  void power_off(uint64_t key);
  void shut_down(uint64_t key);
  /// Which release the machine runs from its next start on.
  void install(uint64_t key, bool is_upgraded);
  [[nodiscard]] bool is_upgraded(uint64_t key) const { return upgraded_.contains(key); }
  /// Precondition of these two: the machine is off.
  void wipe(uint64_t key);
  void put_back(uint64_t key, const testing::disk_image& old_copy);
  void set_disk_full(uint64_t key, bool is_full);
  /// The log has its room, but no other file can be written. `set_disk_full` ends these two faults.
  void leave_no_room_for_files(uint64_t key);
  void fail_scratch_reads(uint64_t key);
  /// Precondition: the machine is off. Returns how many files it has damaged.
  size_t damage_snapshots(uint64_t key);

  /// Time passes, and nodes that were refused dial again.
  void pass(std::chrono::milliseconds time);
  bool pass_until(const std::function<bool()>& is_reached, std::chrono::seconds limit);

  [[nodiscard]] const node_set& running() const noexcept { return running_; }
  /// The id that the machine had when it last ran.
  [[nodiscard]] uint64_t id_of(uint64_t key) const { return ids_.at(key); }
  [[nodiscard]] cluster::service& service(uint64_t key) { return **node_of(key).cluster_service(); }
  [[nodiscard]] const cluster::catalog_copy& catalog(uint64_t key) { return service(key).copy(); }

  /// Submits a request on a node, and waits for the answer.
  template <class T, class... Request>
  result<T> submit(uint64_t key, Request... what) {
    const auto answer = std::make_shared<std::optional<result<T>>>();
    service(key).submit(std::move(what)..., [answer](const result<T>& x) { *answer = x; });
    if (!pass_until([&] { return answer->has_value(); }, std::chrono::seconds{60}))
      throw violation{"a request to the catalog gets no answer"};
    return **answer;
  }
  /// The same as a line of the log, for whoever reads a failed run.
  void tell(uint64_t key, const std::string& what) { note(key, "SIMULATION " + what); }
  /// Logs what each node knows of the catalog, whose own events aren't logged.
  void tell_catalogs();

private:
  void run_program(uint64_t key);

  const bool uses_init_;
  const program program_;
  node_set running_;
  node_set upgraded_;
  std::map<uint64_t, uint64_t> ids_;
};

} // namespace caucus::cluster_sim
