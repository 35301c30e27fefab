#pragma once

#include <cstdint>

namespace kv {

/// 2026-12-01, the assumed time of a revision of unknown age, such as one that was imported from
/// etcd. No store skipped revisions before.
inline constexpr int64_t first_skip_ms = 1'796'083'200'000;

} // namespace kv
