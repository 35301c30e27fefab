#pragma once

// Chooses the definitions behind caucus/compat.hpp.

#include "caucus/detail/spelling/caf_version.hpp"

#include <string_view>
#include <type_traits>

namespace caucus::spelling {

/// A message of an interface, as its handler sees it.
template <class Result, class... Args>
struct signature {
  using result = Result;
  template <template <class...> class Template>
  using args = Template<Args...>;
};

/// Whether an inspector wants the names of fields, as those for JSON do.
template <class F>
concept wants_field_names = F::has_field_names;

template <class F, class T>
auto inspect_field(F& f, std::string_view name, T& value) {
  if constexpr (wants_field_names<F>)
    return f.named(name, value, true);
  else
    return f(value);
}

} // namespace caucus::spelling

#if CAUCUS_CAF_VERSION < 1800
#include "caucus/detail/spelling/compat_0_17.hpp"
#else
#include "caucus/detail/spelling/compat_1.hpp"
#endif
