#include "actors/node/thread_counts.hpp"

#include <doctest/doctest.h>
#include <fstream>
#include <unistd.h>

namespace caucus::testing {

TEST_CASE("the numbers of threads follow the cores, unless the workers are given") {
  const auto counts = [](uint64_t cores, uint64_t workers) {
    node_options options;
    options.cores = cores;
    options.workers = workers;
    const auto x = count_threads(options, true);
    return std::vector{x.consensus, x.machines, x.http};
  };
  using numbers = std::vector<uint64_t>;
  CHECK(counts(0, 0) == numbers{1, 1, 1});
  CHECK(counts(2, 3) == numbers{3, 1, 1});
  CHECK(counts(16, 0) == numbers{3, 2, 4});
  CHECK(counts(4096, 0) == numbers{12, 8, 16});
}

TEST_CASE("the lowest CPU quota among a control group's ancestors counts") {
  const auto mount =
    std::filesystem::temp_directory_path() / ("caucus-quota-" + std::to_string(::getpid()));
  create_directories(mount / "pod/container");
  std::ofstream{mount / "pod/container/cpu.max"} << "max 100000\n";
  CHECK_FALSE(cpu_quota_of(mount, "pod/container"));
  std::ofstream{mount / "pod/cpu.max"} << "250000 100000\n";
  std::ofstream{mount / "cpu.max"} << "800000 100000\n";
  CHECK(cpu_quota_of(mount, "pod/container") == 3U);
  CHECK(cpu_quota_of(mount, "") == 8U);
  remove_all(mount);
}

} // namespace caucus::testing
