#pragma once

#include <cstdint>
#include <string>

/// What the members of a cluster have agreed to use. A node speaks all levels from `oldest` to its
/// newest; a level is in force once every member speaks it (actors/peers/feature_gate.hpp).
namespace caucus::feature_level {

/// That of release 0.3.0. It is always in force, because peers that speak less are refused.
inline constexpr uint16_t oldest = 14;
/// Everything that release 0.4 adds on disk and on the wire.
inline constexpr uint16_t release_0_4 = 15;
inline constexpr uint16_t newest = release_0_4;

/// The end of the refusal of a node that speaks less than `oldest`.
inline constexpr const char* how_to_upgrade =
  "stop all nodes and start them with the new release, or first upgrade all of them to release "
  "0.3.0, without feature-level and without the store's --defer-upgrades";

/// Completes a sentence such as "changing the issuer needs ".
inline std::string describe(uint16_t level) {
  return "feature level " + std::to_string(level)
         + ", which is in force once all nodes run this release and are connected";
}

} // namespace caucus::feature_level
