#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace caucus::bench {

// Ways to do the same, measured in rounds on a machine whose speed drifts. What each reached in a
// round is compared within that round only.

/// Some noisy figures of one kind.
struct spread {
  double median = 0;
  double quartile_low = 0;
  double quartile_high = 0;
  /// The median of endlessly many is in here, 19 times of 20: whatever they are distributed like.
  double low = 0;
  double high = 0;
};
/// Precondition: not empty.
spread spread_of(std::vector<double> figures);

/// Of each round. Precondition: as many rounds.
std::vector<double> paired_ratios(std::span<const double> of, std::span<const double> to);

using rounds_of_ways = std::vector<std::span<const double>>;

/// The one with the highest median. Of several that are equally fast that is the luckiest: a ratio
/// to it, in the same rounds, is too low rather than too high.
size_t fastest_of(const rounds_of_ways& ways);
/// Without that luck: each half of the rounds is compared with the way that was fastest in the
/// other half.
std::vector<double> ratios_by_halves(std::span<const double> of, const rounds_of_ways& ways);

/// Whether a target is met, by the median, and whether these rounds decide it.
struct verdict {
  bool is_met = false;
  bool is_decided = false;
};
verdict judge(const spread& reached, double wanted);
std::string_view text_of(verdict x);

} // namespace caucus::bench
