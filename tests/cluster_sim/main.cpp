// Whole nodes with the real catalog, from a seed, in virtual time (docs/contributing/testing.md).

#include "apps/sim/planted.hpp"
#include "tests/cluster_sim/call_scenario.hpp"
#include "tests/cluster_sim/data_scenario.hpp"
#include "tests/cluster_sim/mistake_scenario.hpp"
#include "tests/cluster_sim/operator_scenario.hpp"
#include "tests/cluster_sim/outcome_scenario.hpp"
#include "tests/cluster_sim/scenario.hpp"
#include "tests/cluster_sim/shop_scenario.hpp"
#include "tests/cluster_sim/transfer_scenario.hpp"

#include <CLI/CLI.hpp>

#include <iostream>

namespace {

using namespace caucus::cluster_sim;

/// What the seed's run has found; empty: nothing.
std::string run_seed(auto&& one, bool shows_log) {
  std::string found;
  try {
    one.run();
  } catch (const std::exception& why) {
    found = why.what();
  }
  if (shows_log)
    std::cout << one.final_log();
  return found;
}

std::map<std::string, caucus::sim::plant> plants_by_name() {
  std::map<std::string, caucus::sim::plant> plants;
  for (const auto& x : caucus::sim::plant_table)
    plants.emplace(x.name, x.which);
  return plants;
}

void print(const tally& counts) {
  for (const auto& [what, count] : counts)
    std::cout << what << ": " << count << '\n';
}

} // namespace

int main(int argc, char** argv) {
  uint64_t first = 1;
  uint64_t seeds = 1;
  bool shows_log = false;
  bool has_operator = false;
  bool has_mistakes = false;
  bool has_calls = false;
  bool has_data = false;
  bool has_shop = false;
  bool has_outcomes = false;
  transfer_scenario::size transfers{.accounts = 0};
  CLI::App app{"Simulates whole clusters. Exit status 1: a promise was broken."};
  app.add_option("--first", first, "the first seed");
  app.add_option("--seeds", seeds, "how many");
  app.add_option("--accounts", transfers.accounts,
                 "instead of placed groups: so many named actors transfer money");
  app.add_option("--seconds", transfers.seconds, "with --accounts: of accidents, in virtual time");
  app.add_flag("--operator", has_operator,
               "instead: an operator trusts may-i-stop and readiness, while clocks and disks fail");
  app.add_flag("--mistakes", has_mistakes, "instead: faulty programs are deployed");
  app.add_flag("--calls", has_calls, "instead: orders charge an unreliable provider");
  app.add_flag("--shop", has_shop, "instead: workflows");
  app.add_flag("--data", has_data, "instead: collections, an index and a feed");
  app.add_flag("--outcomes", has_outcomes, "instead: handlers are random, and some are slow");
  app.add_flag("--log", shows_log, "print what the nodes log");
  app.add_option("--plant", caucus::sim::planted, "a known bug; exit status 1 if no seed finds it")
    ->transform(CLI::CheckedTransformer(plants_by_name()));
  CLI11_PARSE(app, argc, argv);

  const bool has_plant = caucus::sim::planted != caucus::sim::plant::none;
  tally counts;
  uint64_t failures = 0;
  const auto run = [&](uint64_t seed) {
    if (has_outcomes)
      return run_seed(outcome_scenario{seed, counts}, shows_log);
    if (has_shop)
      return run_seed(shop_scenario{seed, counts}, shows_log);
    if (has_data)
      return run_seed(data_scenario{seed, counts}, shows_log);
    if (has_calls)
      return run_seed(call_scenario{seed, counts}, shows_log);
    if (has_mistakes)
      return run_seed(mistake_scenario{seed, counts}, shows_log);
    if (has_operator)
      return run_seed(operator_scenario{seed, counts}, shows_log);
    return transfers.accounts != 0 ? run_seed(transfer_scenario{seed, transfers, counts}, shows_log)
                                   : run_seed(scenario{seed, counts}, shows_log);
  };
  for (auto seed = first; seed < first + seeds && !(has_plant && failures != 0); ++seed)
    if (const auto found = run(seed); !found.empty()) {
      std::cout << "seed " << seed << ": " << found << std::endl;
      ++failures;
    }
  print(counts);
  if (transfers.accounts != 0 && failures == 0 && !counts.contains("restored backups")) {
    std::cout << "no backup was completed, so nothing is known about them\n";
    return 1;
  }
  std::cout << "failed seeds: " << failures << '\n';
  return (failures != 0) == has_plant ? 0 : 1;
}
