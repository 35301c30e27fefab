#include "apps/bench/node/node_main.hpp"

#include "apps/bench/harness/bench_machine.hpp"
#include "apps/bench/harness/load_client.hpp"
#include "apps/bench/harness/proc_usage.hpp"
#include "apps/bench/harness/seconds_since.hpp"
#include "apps/bench/node/actor_node.hpp"
#include "apps/bench/node/driver_lines.hpp"
#include "apps/bench/node/many_groups.hpp"
#include "apps/bench/node/named_groups.hpp"
#include "apps/bench/node/voter_wait.hpp"
#include "caucus/node.hpp"

#include <caf/scoped_actor.hpp>
#include <nlohmann/json.hpp>

#include <csignal>
#include <print>
#include <sys/prctl.h>
#include <thread>
#include <unistd.h>

namespace caucus::bench {

namespace {

constexpr auto warm_up = std::chrono::seconds(1);

std::string status_line(const caf::scoped_actor& self, const group_actor& group) {
  const auto x = await_answer<group_status>(self, group, status_request{});
  const auto machine = nlohmann::json::parse(x.machine, nullptr, false);
  const auto commands = machine.is_object() ? machine.value("commands", uint64_t{0}) : 0;
  return std::format("status {} {} {} {} {}", x.role, x.leader, x.applied, commands, x.digest);
}

/// One point: clients of our own actor system against the group's public handle.
std::string load_line(caf::actor_system& system, const node& owner, const group_actor& group,
                      std::istream& words) {
  size_t clients = 0, payload = 0, seconds = 0;
  words >> clients >> payload >> seconds;
  std::vector<pid_t> processes;
  for (pid_t process = 0; words >> process;)
    processes.push_back(process);
  if (clients == 0 || payload == 0 || seconds == 0 || processes.empty())
    fail("load: bad arguments");
  auto run = std::make_shared<load_run>(clients, payload);
  rng seeds{static_cast<uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count())};
  for (size_t i = 0; i < clients; ++i)
    system.spawn<load_client>(run, group, seeds.next());
  std::this_thread::sleep_for(warm_up);
  auto usage_before = read_usage(processes);
  auto syncs_before = owner.counters().log_syncs;
  auto begin = std::chrono::steady_clock::now();
  run->enter(load_run::phase::measuring);
  std::this_thread::sleep_for(std::chrono::seconds(seconds));
  run->enter(load_run::phase::stopping);
  const auto measured = static_cast<double>(run->measured());
  const auto took = seconds_since(begin);
  auto syncs = owner.counters().log_syncs - syncs_before;
  auto usage = read_usage(processes);
  run->wait_for_clients();
  const auto& answers = run->answers();
  if (answers.failures() > 0)
    std::println(stderr, R"(event=bench_errors errors={} first="{}")", answers.failures(),
                 answers.first_failure());
  return std::format(
    "loaded {} {} {} {} {} {} {} {} {}", measured / took, run->latencies.quantile_us(0.5),
    run->latencies.quantile_us(0.99), run->latencies.quantile_us(0.999),
    static_cast<double>(usage.cpu_us - usage_before.cpu_us) / std::max(measured, 1.0),
    measured / static_cast<double>(std::max<uint64_t>(syncs, 1)), usage.rss_mib, answers.failures(),
    answers.successes());
}

/// Sends the writes of `put` and tells what became of them, several at a time.
caf::behavior prober(caf::event_based_actor* self, const group_actor& group) {
  return {[self, group](uint64_t number) {
    auto payload = shared_bytes::copy_of("put " + std::to_string(number));
    auto print = fingerprint(payload.span());
    self->request(group, caf::infinite, command{.payload = std::move(payload)})
      .then(
        [number, print](const outcome& x) {
          auto is_mine = bench_machine::answers(x.reply, print);
          say("put " + std::to_string(number) + ' '
              + (x.kind == outcome_kind::committed ? is_mine ? "ok" : "foreign_reply"
                                                   : std::string{to_string(x.reason)}));
        },
        [number](const caf::error& broken) {
          say("put " + std::to_string(number) + ' ' + to_string(broken));
        });
  }};
}

void serve_one_group(caf::actor_system& system, node& owner) {
  const auto group = require(owner.create_group("bench", make_bench_machine));
  const caf::scoped_actor self{system};
  const auto writes = system.spawn(prober, group);
  obey([&](const std::string& verb, std::istream& words) -> std::string {
    if (verb == "status")
      return status_line(self, group);
    if (verb == "load")
      return load_line(system, owner, group, words);
    if (verb == "await-voters") {
      wait_until_all_vote(system, group);
      return "done";
    }
    if (uint64_t number = 0; verb == "put" && words >> number) {
      caf::anon_send(writes, number);
      return {};
    }
    fail("unknown command {}", verb);
  });
  caf::anon_send_exit(writes, caf::exit_reason::user_shutdown);
}

void serve_many_groups(caf::actor_system& system, node& owner, many_groups& groups) {
  groups.open(owner);
  obey([&](const std::string& verb, std::istream& words) -> std::string {
    uint64_t count = 0;
    size_t payload = 0;
    words >> count >> payload;
    if (verb == "fill" && count > 0 && payload > 0) {
      groups.fill(system, count, payload);
      return "filled";
    }
    if (verb == "write" || verb == "load") {
      const auto writers = groups.start_writers(system, count, payload);
      if (const caf::scoped_actor self{system}; verb == "write")
        self->wait_for(writers);
      return "done";
    }
    if (verb == "await-voters") {
      for (const auto& group : groups.handles())
        wait_until_all_vote(system, group);
      return "done";
    }
    if (verb == "led")
      return std::format("led {}", groups.count_led(system));
    if (verb == "applied") {
      groups.wait_until_applied(count);
      return std::format("applied {}", count);
    }
    fail("unknown command {}", verb);
  });
}

void run_node(const bench_options& options) {
  auto settings = make_node_options(options);
  settings.id = node_id{options.id};
  settings.members = require(parse_members(options.members));
  settings.data_directory = options.data;
  caf::actor_system_config config; // Never parsed: no caf-application.ini can change it.
  setup(config);
  // The load's own threads: one serves hundreds of thousands of clients' messages a second, and the
  // nodes share the machine.
  spelling::set_threads(config, 1);
  caf::actor_system system{config};
  many_groups many{options.groups}; // Before the node, whose machines count in it.
  auto started = require(node::start(system, settings));
  if (options.actors != 0) {
    serve_actors(system, started);
  } else if (options.has_named_groups) {
    named_groups groups{system, started};
    obey(std::bind_front(&named_groups::answer_line, &groups));
  } else if (options.groups > 0) {
    serve_many_groups(system, started, many);
  } else {
    serve_one_group(system, started);
  }
  started.stop();
}

} // namespace

bool node_main(const bench_options& options) {
  // A driver that is killed leaves nothing running.
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  try {
    run_node(options);
    return true;
  } catch (const std::runtime_error& failure) {
    say(std::format("failed {}", failure.what()));
    return false;
  }
}

} // namespace caucus::bench
