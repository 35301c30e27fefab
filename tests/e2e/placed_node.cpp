// A node that offers the kind `tally`, and answers each line of its input with one line:
//
//   add NAME, get NAME WRITER, put NAME BYTES, own NAME (spawn_replicated)
//   connect NAME ADDRESS     later lines reach NAME as a program without a node does
//   begin FIRST END STEP     begins tally/FIRST …, each until it answers; tells the failures
//   find END                 gets the handles of tally/0 …; tells the failures
//   probe END                asks tally/0 … at once; tells the failures
//   load END RATE WRITER FILE   adds from now on; FILE gets "GROUP sent", then "GROUP OUTCOME µS"

#include "tests/unit/cluster/writers_tally.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caucus/config.hpp>
#include <caucus/connect.hpp>
#include <fstream>
#include <iostream>
#include <sstream>
#include <thread>

namespace {

using caucus::testing::writers_actor;
using std::chrono::steady_clock;

std::string name_of(uint64_t group) { return "tally/" + std::to_string(group); }

class shell {
public:
  shell(caf::actor_system& system, caucus::node node) : system_{system}, node_{std::move(node)} {}

  std::string run(std::istringstream line) {
    std::string verb;
    std::array<std::string, 4> word;
    line >> verb >> word[0] >> word[1] >> word[2] >> word[3];
    const auto number = [&](size_t i) {
      return uint64_t{std::strtoull(word.at(i).c_str(), nullptr, 10)};
    };
    if (verb == "add")
      return ask(find(word[0]), caf::add_atom_v, uint64_t{0});
    if (verb == "get")
      return ask(find(word[0]), caf::get_atom_v, number(1));
    if (verb == "put")
      return ask(find(word[0]), caf::put_atom_v, std::string(number(1), 'x')).substr(0, 100);
    if (verb == "begin")
      return for_all(number(0), number(1), number(2), [&](uint64_t i) {
        return ask(node_.begin_group<writers_actor>(name_of(i)), caf::add_atom_v, uint64_t{0});
      });
    if (verb == "find")
      return for_all(0, number(0), 1, [&](uint64_t i) {
        const auto found = find(name_of(i));
        return found ? "ok" : "refused " + found.reason().what;
      });
    if (verb == "probe")
      return probe(number(0));
    if (verb == "load")
      std::thread{&shell::load, this, number(0), number(1), number(2), word[3]}.detach();
    else if (verb == "own")
      node_.spawn_replicated(word[0], caucus::testing::make_writers_tally());
    else if (const std::lock_guard guard{mutex_}; verb == "connect")
      handles_[word[0]] = caucus::connect<writers_actor>(system_, word[0], {word[1]});
    return "ok";
  }

private:
  caucus::result<writers_actor> find(const std::string& name) {
    if (const std::lock_guard guard{mutex_}; handles_.contains(name))
      return handles_.at(name);
    auto found = node_.find_group<writers_actor>(name);
    if (const std::lock_guard guard{mutex_}; found)
      handles_.emplace(name, *found);
    return found;
  }

  template <class Atom, class T>
  std::string ask(const caucus::result<writers_actor>& to, Atom what, const T& argument) {
    if (!to)
      return "refused " + to.reason().what;
    std::ostringstream told;
    thread_local const caf::scoped_actor self{system_};
    self->request(*to, caf::infinite, what, argument)
      .receive([&](const T& x) { told << x; },
               [&](const caf::error& why) {
                 told << (caucus::is_not_executed(why) ? "refused " : "unknown ")
                      << caucus::render(system_, why);
               });
    return told.str();
  }

  std::string probe(uint64_t end) {
    const caf::scoped_actor self{system_};
    const auto request = [&](const writers_actor& to) {
      return self->request(to, caf::infinite, caf::get_atom_v, uint64_t{0});
    };
    std::vector<decltype(request({}))> asked;
    for (uint64_t i = 0; i < end; ++i)
      if (const auto found = find(name_of(i)))
        asked.push_back(request(*found));
    auto failures = end;
    for (auto& x : asked)
      x.receive([&](uint64_t) { --failures; },
                [&](const caf::error& why) { std::cerr << caucus::render(system_, why) << '\n'; });
    return std::to_string(failures);
  }

  static std::string for_all(uint64_t first, uint64_t end, uint64_t step,
                             const std::function<std::string(uint64_t)>& act) {
    std::atomic<uint64_t> next{first};
    std::atomic<uint64_t> failures{0};
    std::vector<std::jthread> threads(std::min<uint64_t>(end - first, 64));
    for (auto& thread : threads)
      thread = std::jthread{[&] {
        for (auto i = next.fetch_add(step); i < end; i = next.fetch_add(step))
          if (const auto told = act(i); told.find(' ') != std::string::npos && failures++ == 0)
            std::cerr << name_of(i) << ": " << told << '\n';
      }};
    threads.clear();
    return std::to_string(failures);
  }

  /// Eight callers, each with groups of its own.
  void load(uint64_t groups, uint64_t rate, uint64_t writer, const std::string& path) {
    constexpr uint64_t callers = 8;
    for_all(0, callers, 1, [&](uint64_t caller) -> std::string {
      std::ofstream record{path, std::ios::app};
      for (caucus::rng random{writer * callers + caller};;) {
        std::this_thread::sleep_for(
          std::chrono::microseconds{random.below(2'000'000 * callers / rate)});
        const auto group = random.below(groups / callers) * callers + caller;
        const auto handle = find(name_of(group));
        record << group << " sent" << std::endl;
        const auto began = steady_clock::now();
        const auto told = ask(handle, caf::add_atom_v, writer);
        record << group << ' ' << told.substr(0, told.find(' ')) << ' '
               << (steady_clock::now() - began) / std::chrono::microseconds{1} << std::endl;
      }
    });
  }

  caf::actor_system& system_;
  caucus::node node_;
  std::mutex mutex_;
  std::map<std::string, writers_actor> handles_;
};

void caf_main(caf::actor_system& system, const caucus::config&) {
  auto node = caucus::node::start(system);
  const auto offered =
    node ? node->offer("tally", caucus::testing::make_writers_tally()) : node.reason();
  if (!offered) {
    std::cout << "failed " << offered.reason().what << std::endl;
    std::quick_exit(1);
  }
  std::cout << node->id().value() << ' ' << to_string(node->address()) << std::endl;
  shell commands{system, *node};
  for (std::string line; std::getline(std::cin, line);)
    std::cout << commands.run(std::istringstream{line}) << std::endl;
  node->stop();
  std::quick_exit(0); // The load has no end.
}

} // namespace

CAF_MAIN()
