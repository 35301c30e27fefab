#pragma once

#include "transport/layer.hpp"

#include <algorithm>
#include <vector>

namespace caucus::transport {

/// The bytes that a layer has read ahead for `peek`. The layer's lock guards them. `take(into)` is
/// the layer's own read, and returns its `progress`.
class early_bytes {
public:
  [[nodiscard]] bool empty() const noexcept { return kept_.empty(); }
  void keep(std::span<const std::byte> x) { kept_.insert(kept_.end(), x.begin(), x.end()); }

  /// As `layer::read`.
  template <class Take>
  layer::progress read(std::span<std::byte> into, Take take) {
    if (kept_.empty())
      return take(into);
    const auto count = copy_to(into);
    kept_.erase(kept_.begin(), kept_.begin() + static_cast<std::ptrdiff_t>(count));
    if (kept_.empty())
      kept_.shrink_to_fit();
    return {layer::status::done, count};
  }

  /// As `layer::peek`.
  template <class Take>
  layer::progress peek(std::span<std::byte> into, Take take) {
    auto is = layer::status::done;
    while (is == layer::status::done && kept_.size() < into.size()) {
      const auto room = into.subspan(kept_.size());
      const auto more = take(room);
      keep(room.first(more.bytes));
      is = more.is;
    }
    return {is, copy_to(into)};
  }

private:
  [[nodiscard]] size_t copy_to(std::span<std::byte> into) const {
    const auto count = std::min(into.size(), kept_.size());
    std::copy_n(kept_.begin(), count, into.begin());
    return count;
  }

  std::vector<std::byte> kept_;
};

} // namespace caucus::transport
