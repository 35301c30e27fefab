#pragma once

#include <cstdint>

namespace caucus::cluster {

/// A recovery makes the term jump to the next epoch, so that its entries can't be mistaken for
/// those of the lost majority.
constexpr uint64_t epoch_of(uint64_t term) { return term >> 32; }

} // namespace caucus::cluster
