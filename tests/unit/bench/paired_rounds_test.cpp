// What caucus-bench concludes from rounds on a noisy machine.

#include "apps/bench/harness/paired_rounds.hpp"

#include <algorithm>
#include <doctest/doctest.h>
#include <numeric>
#include <random>

using namespace caucus::bench;

namespace {

std::vector<double> one_to(size_t last) {
  std::vector<double> figures(last);
  std::iota(figures.begin(), figures.end(), 1.0);
  return figures;
}

/// Around `middle`, each up to a third away from it.
std::vector<double> noisy(double middle, size_t rounds, std::mt19937_64& random) {
  std::vector<double> figures;
  std::generate_n(std::back_inserter(figures), rounds, [&] {
    return middle * std::uniform_real_distribution{0.7, 1.3}(random);
  });
  return figures;
}

} // namespace

TEST_SUITE("bench/paired rounds") {

  TEST_CASE("a spread is the same for figures in any order") {
    auto figures = one_to(41);
    std::shuffle(figures.begin(), figures.end(), std::mt19937_64{7});
    const auto x = spread_of(figures);
    CHECK(x.median == 21);
    CHECK(x.quartile_low == 11);
    CHECK(x.quartile_high == 31);
    CHECK(x.low == 14);
    CHECK(x.high == 28);
  }

  TEST_CASE("few rounds tell no more than that the median is among them") {
    const auto x = spread_of({3, 1, 2, 9, 5});
    CHECK(x.low == 1);
    CHECK(x.high == 9);
    CHECK(spread_of({4}).low == 4);
  }

  TEST_CASE("the interval has the true median in it 19 times of 20") {
    std::mt19937_64 random{1};
    int inside = 0;
    for (int i = 0; i < 2000; ++i) {
      const auto x = spread_of(noisy(1, 41, random));
      inside += x.low <= 1 && 1 <= x.high;
    }
    CHECK(inside >= 1880);
    CHECK(inside <= 1980);
  }

  TEST_CASE("a drift that hits both of a round leaves the ratio alone") {
    const std::vector<double> of{10, 100, 1000};
    const std::vector<double> to{20, 200, 2000};
    CHECK(spread_of(paired_ratios(of, to)).high == 0.5);
    CHECK(spread_of(paired_ratios(of, to)).low == 0.5);
  }

  TEST_CASE("the fastest is the one with the highest median, not the highest figure") {
    const std::vector<double> lucky{1, 1, 9};
    const std::vector<double> fast{2, 2, 2};
    CHECK(fastest_of({lucky, fast}) == 1);
  }

  TEST_CASE("of equally fast ways the luckiest makes no ratio too low by halves") {
    std::mt19937_64 random{2};
    double lucky = 0;
    double halves = 0;
    constexpr int runs = 400;
    for (int i = 0; i < runs; ++i) {
      const auto of = noisy(1000, 20, random);
      std::vector<std::vector<double>> ways;
      for (int way = 0; way < 7; ++way)
        ways.push_back(noisy(1000, 20, random));
      const rounds_of_ways all{ways.begin(), ways.end()};
      lucky += spread_of(paired_ratios(of, all[fastest_of(all)])).median / runs;
      halves += spread_of(ratios_by_halves(of, all)).median / runs;
    }
    CHECK(lucky < 0.96);
    CHECK(halves > 0.98);
    CHECK(halves < 1.02);
  }

  TEST_CASE("by halves a way that is faster is the one compared with, too") {
    std::mt19937_64 random{3};
    const auto of = noisy(1000, 40, random);
    const auto slow = noisy(1000, 40, random);
    const auto fast = noisy(2000, 40, random);
    CHECK(ratios_by_halves(of, {slow, fast}).size() == 40);
    CHECK(spread_of(ratios_by_halves(of, {slow, fast})).median < 0.6);
  }

  TEST_CASE("a verdict is sure only if the whole interval is on its side") {
    const auto says = [](double low, double median, double high) {
      return std::string{text_of(judge({median, 0, 0, low, high}, 0.9))};
    };
    CHECK(says(0.90, 0.95, 1.0) == "at least");
    CHECK(says(0.89, 0.95, 1.0) == "probably at least");
    CHECK(says(0.80, 0.89, 0.9) == "probably MISSES");
    CHECK(says(0.80, 0.85, 0.89) == "MISSES");
  }

} // TEST_SUITE
