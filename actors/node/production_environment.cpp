#include "actors/context/leveled_log.hpp"
#include "actors/node/logging/event_file.hpp"
#include "actors/node/logging/spdlog_logger.hpp"
#include "actors/node/open_files.hpp"
#include "actors/node/startup/new_cluster.hpp"
#include "actors/node/startup/peer_port.hpp"
#include "actors/node/startup/port_credentials.hpp"
#include "actors/node/startup/required_state.hpp"
#include "actors/workers/boot_clock.hpp"
#include "caucus/node_connector.hpp"
#include "caucus/node_environment.hpp"
#include "persistence/records/segment_header.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <mutex>
#include <random>
#include <thread>
#include <unistd.h>

namespace caucus {

namespace {

/// How long one that an effect is for may take to answer.
constexpr std::chrono::seconds host_patience{1};

result<std::unique_ptr<transport::transport>> make_transport(const node_options& options,
                                                             const std::shared_ptr<logger>& log) {
  const auto listen = choose_peer_port(options, *log);
  if (!listen)
    return listen.reason();
  auto own = open_port_credentials(options, *listen, log);
  if (!own)
    return std::move(own).reason();
  transport::transport_limits limits;
  limits.frame_bytes_max = static_cast<uint32_t>(options.frame_bytes_max);
  limits.queue_bytes_max = options.link_queue_bytes_max;
  // A peer that is silent for two election timeouts is as good as gone.
  auto silence = options.tick_ms * options.election_ticks * 2;
  limits.idle_timeout = std::chrono::milliseconds{std::max<uint64_t>(silence, 1000)};
  auto made =
    transport::make_tcp_transport(*listen, limits, *std::move(own), options.peer_transport);
  if (!made)
    return error{made.reason().code,
                 made.reason().what + "; --listen says where this node listens for the others"};
  // A host name may have got another address meanwhile.
  if (auto checked = check_port_is_protected(options, (*made)->local_endpoint()); !checked)
    return std::move(checked).reason();
  return made;
}

/// Somebody's documents, say: they stay, but whoever cleans up one of the two may take both.
void warn_of_other_files(const std::string& path, logger& log) {
  std::error_code failed;
  if (std::filesystem::exists(path + "/lock", failed)) // It was a node's before.
    return;
  for (std::filesystem::directory_iterator x{path, failed}, end; !failed && x != end;
       x.increment(failed))
    if (x->path().filename() != "lost+found") {
      log.warning("event=directory_has_other_files path=" + path + " one=\""
                  + x->path().filename().string()
                  + "\" action=\"give this node a directory of its own\"");
      return;
    }
}

result<std::unique_ptr<persistence::directory>> open_directory(const node_options& options,
                                                               logger& log) {
  // What is to be gone on with must be there: an empty directory isn't even made.
  if (options.force_new_cluster || options.require_state) {
    auto there = persistence::open_posix_directory_to_read(options.data_directory);
    auto names = there ? (*there)->list() : result<std::vector<std::string>>{there.reason()};
    if (!names && names.reason().code != errc::not_found)
      return std::move(names).reason();
    if (!names || std::none_of(names->begin(), names->end(), persistence::parse_segment_name))
      return options.force_new_cluster ? nothing_to_go_on_with(options.data_directory)
                                       : no_state_there(options.data_directory);
  }
  warn_of_other_files(options.data_directory, log);
  return persistence::open_posix_directory(options.data_directory);
}

/// For segments, snapshots, peers, and what the program opens itself.
constexpr uint64_t open_files_needed = 512;

/// A program that waits for these signals has blocked them, and waits only after the node's start.
bool is_stop_signal_pending() {
  sigset_t pending;
  return ::sigpending(&pending) == 0
         && (::sigismember(&pending, SIGTERM) == 1 || ::sigismember(&pending, SIGINT) == 1);
}

bool poll_until(const std::function<bool()>& done, std::chrono::milliseconds limit) {
  auto deadline = std::chrono::steady_clock::now() + limit;
  while (!done()) {
    if (std::chrono::steady_clock::now() >= deadline)
      return false;
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  return true;
}

} // namespace

std::shared_ptr<node_environment> make_production_environment(std::shared_ptr<logger> log) {
  auto result = std::make_shared<node_environment>();
  result->log =
    std::make_shared<leveled_log>(log ? std::move(log) : make_spdlog_logger("", log_level::trace));
  result->open_directory =
    [log = result->log, checked = std::make_shared<std::once_flag>()](const node_options& options) {
      std::call_once(*checked, check_open_files_limit, *log, open_files_needed,
                     "the log and the connections need more");
      return open_directory(options, *log);
    };
  result->make_transport = [log = result->log](const node_options& options) {
    return make_transport(options, log);
  };
  result->open_event_log = [log = result->log](const node_options& x) {
    return open_event_file(x.data_directory + "/events.jsonl", x.id, log);
  };
  result->wall_clock_ns = [] {
    auto wall = std::chrono::system_clock::now().time_since_epoch();
    return static_cast<int64_t>(std::chrono::duration_cast<std::chrono::nanoseconds>(wall).count());
  };
  result->boot_clock_ns = boot_clock_ns;
  result->spawn_connector = [](caf::actor_system& system) -> caf::actor {
    if (!system.has_middleman())
      return nullptr;
    return system.spawn<node_connector, caf::detached>(std::set<std::string>{}, host_patience);
  };
  result->pause = [](std::chrono::nanoseconds time) { std::this_thread::sleep_for(time); };
  std::random_device random;
  result->seed = uint64_t{random()} << 32 | random();
  result->wait_until = poll_until;
  result->is_interrupted = is_stop_signal_pending;
  return result;
}

} // namespace caucus
