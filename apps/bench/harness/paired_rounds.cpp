#include "apps/bench/harness/paired_rounds.hpp"

#include "apps/bench/harness/median.hpp"
#include "base/assert.hpp"

#include <algorithm>
#include <cmath>

namespace caucus::bench {

namespace {

std::vector<double> every_other(std::span<const double> rounds, size_t first) {
  std::vector<double> half;
  for (size_t i = first; i < rounds.size(); i += 2)
    half.push_back(rounds[i]);
  return half;
}

} // namespace

spread spread_of(std::vector<double> figures) {
  CAUCUS_ASSERT(!figures.empty());
  std::sort(figures.begin(), figures.end());
  const auto count = static_cast<double>(figures.size());
  // How many are below the true median is binomial, whatever the distribution.
  const auto outside =
    static_cast<size_t>(std::max(0.0, (count - 1 - 1.96 * std::sqrt(count)) / 2));
  const auto quarter = (figures.size() - 1) / 4;
  const auto last = figures.size() - 1;
  return {median(figures), figures[quarter], figures[last - quarter], figures[outside],
          figures[last - outside]};
}

std::vector<double> paired_ratios(std::span<const double> of, std::span<const double> to) {
  CAUCUS_ASSERT(of.size() == to.size());
  std::vector<double> ratios;
  for (size_t i = 0; i < of.size(); ++i)
    ratios.push_back(of[i] / std::max(to[i], 1.0));
  return ratios;
}

size_t fastest_of(const rounds_of_ways& ways) {
  CAUCUS_ASSERT(!ways.empty());
  size_t fastest = 0;
  double best = 0;
  for (size_t way = 0; way < ways.size(); ++way) {
    const auto reached = median({ways[way].begin(), ways[way].end()});
    if (reached > best) {
      best = reached;
      fastest = way;
    }
  }
  return fastest;
}

std::vector<double> ratios_by_halves(std::span<const double> of, const rounds_of_ways& ways) {
  if (of.size() < 2)
    return paired_ratios(of, ways[fastest_of(ways)]);
  std::vector<double> ratios;
  for (size_t half = 0; half < 2; ++half) {
    std::vector<std::vector<double>> others;
    rounds_of_ways seen;
    others.reserve(ways.size());
    for (const auto& way : ways)
      seen.emplace_back(others.emplace_back(every_other(way, 1 - half)));
    const auto judged =
      paired_ratios(every_other(of, half), every_other(ways[fastest_of(seen)], half));
    ratios.insert(ratios.end(), judged.begin(), judged.end());
  }
  return ratios;
}

verdict judge(const spread& reached, double wanted) {
  const bool is_met = reached.median >= wanted;
  return {is_met, is_met ? reached.low >= wanted : reached.high < wanted};
}

std::string_view text_of(verdict x) {
  if (x.is_decided)
    return x.is_met ? "at least" : "MISSES";
  return x.is_met ? "probably at least" : "probably MISSES";
}

} // namespace caucus::bench
