#pragma once

// Chooses the definitions behind caucus/compat.hpp.

#include "caucus/detail/spelling/caf_version.hpp"

#include <type_traits>

namespace caucus::spelling {

/// A message of an interface, as its handler sees it.
template <class Result, class... Args>
struct signature {
  using result = Result;
  template <template <class...> class Template>
  using args = Template<Args...>;
};

} // namespace caucus::spelling

#if CAUCUS_CAF_VERSION < 1800
#include "caucus/detail/spelling/compat_0_17.hpp"
#else
#include "caucus/detail/spelling/compat_1.hpp"
#endif
