#include "actors/classes/node_access.hpp"
#include "actors/workers/thrown.hpp"
#include "base/secret_text.hpp"
#include "caucus/actor.hpp"
#include "caucus/config.hpp"
#include "caucus/detail/spelling/stray_arguments.hpp"
#include "caucus/lifecycle.hpp"

#include <iostream>

namespace caucus::classes {

namespace {

struct served_program {
  std::span<const definition* const> kinds;
  void (*on_start)(node&);
};

result<void> set_up(node& started, const served_program& program) {
  std::string names;
  for (const auto* actor : program.kinds) {
    if (auto offered = node_access::offer_actors(started, *actor, options_of(*actor)); !offered)
      return offered;
    names.append(names.empty() ? " " : ", ").append(name_of(*actor));
  }
  try {
    if (program.on_start != nullptr)
      program.on_start(started);
  } catch (...) {
    return error{errc::machine_failed, describe_thrown()};
  }
  std::cout << "node " << started.id().value() << " runs" << names << " at "
            << to_string(started.address()) << std::endl;
  return {};
}

result<void> run_node(caf::actor_system& system, const config& given,
                      const served_program& program) {
  for (const auto* actor :
       program.kinds) // Before the node creates files, or waits for its cluster.
    if (const auto* objection = table_of(*actor).objection)
      return error{errc::invalid_argument, "kind '" + name_of(*actor) + "': " + objection};
  if (const auto words = spelling::stray_arguments(given); !words.empty())
    return error{errc::invalid_option, "the argument " + shown_word(words.front())
                                         + " is no option: those begin with --; see --help"};
  const auto options = given.node();
  auto started = options ? lifecycle::start(system, *options) : options.reason();
  if (!started)
    return started.reason().code == errc::stopping ? result<void>{} : started.reason();
  auto outcome = set_up(*started, program);
  if (outcome)
    if (const auto health = lifecycle::wait_for_end(*started); !health.healthy)
      outcome = error{errc::node_stopped, "the node has failed: " + health.reason};
  lifecycle::stop(*started, *options);
  return outcome;
}

} // namespace

int serve(int argc, char** argv, std::initializer_list<const definition*> kinds,
          void (*on_start)(node&)) {
  lifecycle::take_signals();
  result<void> outcome;
  const auto run = [&](caf::actor_system& system, const config& given) {
    outcome = run_node(system, given, {kinds, on_start});
    if (!outcome)
      std::cerr << to_string(outcome.reason()) << '\n';
  };
  return caf::exec_main<>(run, argc, argv) == 0 && outcome ? EXIT_SUCCESS : EXIT_FAILURE;
}

} // namespace caucus::classes
