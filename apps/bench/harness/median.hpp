#pragma once

#include <algorithm>
#include <vector>

namespace caucus::bench {

/// Precondition: not empty.
inline double median(std::vector<double> x) {
  std::sort(x.begin(), x.end());
  const auto half = x.size() / 2;
  return x.size() % 2 ? x[half] : (x[half - 1] + x[half]) / 2;
}

/// The round in the middle by one of its figures, or the upper of two. Precondition: not empty.
template <class Round, class Figure>
Round median_by(std::vector<Round> rounds, Figure figure) {
  std::ranges::sort(rounds, {}, figure);
  return rounds[rounds.size() / 2];
}

} // namespace caucus::bench
