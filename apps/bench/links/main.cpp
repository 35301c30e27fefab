// caucus-bench-links: the cost of a message between two nodes and its reply, over the transport of
// Caucus and over gRPC (ADR 0045). Both ends run in this process.
//
// usage: caucus-bench-links [ROUND-TRIPS]

#include "apps/bench/harness/median.hpp"
#include "apps/bench/links/measured_link.hpp"
#include "apps/serving/whole_number.hpp"

#include <array>
#include <chrono>
#include <cstdio>
#include <ctime>
#include <exception>
#include <vector>

namespace caucus::bench {

namespace {

constexpr int rounds = 7;

struct contender {
  const char* name;
  std::unique_ptr<measured_link> connection;
  std::vector<double> rates{};
  std::vector<double> cpu_us{};
  std::vector<double> cpu_ratios{}; ///< To the first contender, in the same round.
};

void measure_round(contender& measured, uint64_t count, uint64_t window) {
  const auto cpu_before = std::clock();
  const auto start = std::chrono::steady_clock::now();
  measured.connection->exchange(count, window);
  const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - start;
  const auto cpu_seconds = static_cast<double>(std::clock() - cpu_before) / CLOCKS_PER_SEC;
  measured.rates.push_back(static_cast<double>(count) / elapsed.count());
  measured.cpu_us.push_back(cpu_seconds * 1e6 / static_cast<double>(count));
}

void compare_links(uint64_t count, uint64_t window) {
  std::array contenders{contender{"frames", make_frame_link()},
                        contender{"gRPC stream", make_grpc_stream_link()},
                        contender{"gRPC calls", make_grpc_call_link()}};
  for (auto& warmed : contenders)
    warmed.connection->exchange(count / 10 + 1, window);
  for (int round = 0; round < rounds; ++round)
    for (auto& measured : contenders) {
      measure_round(measured, count, window);
      measured.cpu_ratios.push_back(measured.cpu_us.back() / contenders.front().cpu_us.back());
    }
  for (const auto& measured : contenders)
    std::printf("%-12s %9d %14.0f %12.1f %10.2f\n", measured.name, static_cast<int>(window),
                median(measured.rates), median(measured.cpu_us), median(measured.cpu_ratios));
}

} // namespace

} // namespace caucus::bench

int main(int argc, char** argv) {
  const auto count = serving::parse_whole_number<uint64_t>(argc > 1 ? argv[1] : "10000");
  if (argc > 2 || count.value_or(0) == 0) {
    std::fputs("usage: caucus-bench-links [ROUND-TRIPS]\n", stderr);
    return 2;
  }
  try {
    std::puts("link         in flight  round trips/s  CPU us each  CPU ratio");
    for (const uint64_t window : {1U, 64U})
      caucus::bench::compare_links(*count, window);
  } catch (const std::exception& failure) {
    std::fprintf(stderr, "caucus-bench-links: %s\n", failure.what());
    return 2;
  }
  return 0;
}
