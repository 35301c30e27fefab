#include "actors/outcomes/crash_report.hpp"

#include <fstream>

namespace caucus::outcomes {

namespace {

/// Only so many low bits of a fingerprint depend on the arguments.
constexpr int argument_bits = 32;

} // namespace

uint64_t checksum_of_program() {
  static const uint64_t checksum = [] {
    std::ifstream file{"/proc/self/exe", std::ios::binary};
    uint64_t sum = 0;
    std::string piece(size_t{1} << 20, '\0');
    while (const auto got = file.read(piece.data(), std::ssize(piece)).gcount())
      sum = rng::mix(sum + records::checksum_of({piece.data(), static_cast<size_t>(got)}));
    return sum;
  }();
  return checksum;
}

uint64_t running_call::fingerprint() const noexcept {
  const auto of_handler =
    rng::mix(records::digest_of(group, actor) + records::digest_of(message, {}));
  return (of_handler << argument_bits) | (records::digest_of(message, arguments) >> argument_bits);
}

bool running_call::is_like(uint64_t other) const noexcept {
  return fingerprint() >> argument_bits == other >> argument_bits;
}

} // namespace caucus::outcomes
