#include "apps/bench/harness/cluster.hpp"
#include "apps/bench/harness/free_ports.hpp"

#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <thread>
#include <utility>

namespace caucus::bench {

namespace {

constexpr auto start_limit = std::chrono::seconds(300);
constexpr auto leader_limit = std::chrono::seconds(60);
/// A replica that executes nothing for so long won't.
constexpr auto progress_limit = std::chrono::seconds(30);
constexpr auto poll_interval = std::chrono::milliseconds(20);

std::string last_line_of(const std::string& path) {
  std::ifstream file{path};
  std::string last;
  for (std::string line; std::getline(file, line);)
    if (!line.empty())
      last = line;
  return last;
}

} // namespace

cluster::cluster(const bench_options& options, std::string path,
                 std::chrono::seconds answer_timeout)
  : options_{options},
    path_{std::move(path)},
    answer_timeout_{answer_timeout},
    nodes_(options.nodes) {
  std::filesystem::create_directory(path_);
  const auto ports = free_ports(size());
  for (const auto node : ids())
    members_ += std::format("{}{}=127.0.0.1:{}", node == 1 ? "" : ",", node, ports[node - 1]);
  start();
}

std::string cluster::directory_of(uint64_t node) const {
  return path_ + "/node-" + std::to_string(node);
}

std::string cluster::log_of(uint64_t node) const { return directory_of(node) + ".log"; }

void cluster::fail_at(uint64_t node, const std::string& what) const {
  fail("node {} {}; the last line of its log: {}", node, what, last_line_of(log_of(node)));
}

std::vector<std::string> cluster::arguments_of(uint64_t node) const {
  std::vector<std::string> words{"node",   "--id",   std::to_string(node), "--members",
                                 members_, "--data", directory_of(node)};
  if (options_.groups > 0)
    words.insert(words.end(), {"--groups", std::to_string(options_.groups)});
  if (options_.actors > 0)
    words.insert(words.end(), {"--actors", std::to_string(options_.actors)});
  if (options_.has_named_groups)
    words.emplace_back("--named-groups");
  if (!options_.tls_cert.empty())
    words.insert(words.end(), {"--tls-cert", options_.tls_cert, "--tls-key", options_.tls_key,
                               "--tls-ca", options_.tls_ca});
  for (const auto& [name, text] : options_.node)
    words.insert(words.end(), {"--" + name, text});
  return words;
}

void cluster::start() {
  std::vector<uint64_t> started;
  for (const auto node : ids())
    if (!at(node).is_running()) {
      at(node).start(arguments_of(node), log_of(node));
      started.push_back(node);
    }
  auto deadline = child_process::clock::now() + start_limit;
  for (auto node : started)
    if (auto said = at(node).hear(deadline); said != "ready")
      fail_at(node, "did not start: " + said.value_or("no answer"));
}

void cluster::kill_all() noexcept {
  for (auto& node : nodes_)
    node.signal_kill(); // All at once: none sees the others go.
  for (auto& node : nodes_)
    node.kill();
}

std::vector<pid_t> cluster::pids() const {
  std::vector<pid_t> result;
  for (auto& node : nodes_)
    if (node.is_running())
      result.push_back(node.pid());
  return result;
}

std::string cluster::hear_answer(uint64_t node) {
  const auto deadline = child_process::clock::now() + answer_timeout_;
  while (auto line = at(node).hear(deadline))
    if (!line->starts_with("put ")) // Late news of a write that nobody waits for any more.
      return *line;
  return "nothing";
}

cluster::replica cluster::status_of(uint64_t node) {
  replica x;
  demand(node, "status", "status", x.role, x.leader, x.applied, x.commands, x.digest);
  return x;
}

uint64_t cluster::wait_for_leader() {
  auto deadline = child_process::clock::now() + leader_limit;
  while (child_process::clock::now() < deadline) {
    std::map<uint64_t, size_t> named;
    uint64_t leads = 0;
    for (const auto node : ids()) {
      if (!at(node).is_running())
        continue;
      const auto told = status_of(node);
      ++named[told.leader];
      if (told.role == "leader" && told.leader == node)
        leads = node;
    }
    if (leads != 0 && named[leads] > size() / 2)
      return leads;
    std::this_thread::sleep_for(poll_interval);
  }
  fail("no leader within 60 s; see the nodes' logs in {}", path_);
}

result<void> cluster::wait_until_applied(uint64_t commands) {
  std::vector<uint64_t> before(size());
  auto deadline = child_process::clock::now() + progress_limit;
  while (child_process::clock::now() < deadline) {
    std::map<uint64_t, std::set<uint64_t>> digests; // By index: equal ones must have equal state.
    bool is_enough = true;
    for (const auto node : ids()) {
      const auto told = status_of(node);
      if (told.applied > std::exchange(before[node - 1], told.applied))
        deadline = child_process::clock::now() + progress_limit;
      is_enough = is_enough && told.commands >= commands;
      digests[told.applied].insert(told.digest);
    }
    if (is_enough && digests.size() == 1) {
      if (digests.begin()->second.size() > 1)
        return error{errc::invariant_violated, "replicas with equal logs have different states"};
      return {};
    }
    std::this_thread::sleep_for(poll_interval);
  }
  return error{errc::not_found, "after the restart, the nodes have applied fewer than the "
                                  + std::to_string(commands) + " acknowledged commands"};
}

} // namespace caucus::bench
