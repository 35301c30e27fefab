#pragma once

// Chooses the definitions behind caucus/compat.hpp.

#include "caucus/detail/archive_traits.hpp"
#include "caucus/detail/layout_sink.hpp"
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

/// CAF 1.x has deprecated `request` in favour of `mail`.
template <class Self, class Handle, class Timeout, class Message>
auto send_request(const Self& self, const Handle& to, Timeout timeout, Message message) {
  if constexpr (requires { self->mail(std::move(message)); })
    return self->mail(std::move(message)).request(to, timeout);
  else
    return self->request(to, timeout, std::move(message));
}

/// Whether an inspector wants the names of fields, as those for JSON do.
template <class F>
concept wants_field_names = F::has_field_names;

/// Whether an inspector can describe the layout of a type, as `archive_writer` can.
template <class F>
concept describes_layouts = requires(F& f) {
  f.layout()->end();
};

/// Describes a field that the versions [first, end) have. Precondition: `f` has a layout.
template <describes_layouts F, class T>
auto describe_field(F& f, std::string_view name, T& value, uint32_t first = 1,
                    uint32_t end = layout_sink::no_end) {
  f.layout()->begin_field(name, first, end);
  auto failed = f(value);
  f.layout()->end();
  return failed;
}

template <class F, class T>
auto inspect_field(F& f, std::string_view name, T& value) {
  if constexpr (wants_field_names<F>)
    return f.named(name, value, true);
  else if constexpr (describes_layouts<F>)
    return f.layout() != nullptr ? describe_field(f, name, value) : f(value);
  else
    return f(value);
}

} // namespace caucus::spelling

#if CAUCUS_CAF_VERSION < 1800
#include "caucus/detail/spelling/compat_0_17.hpp"
#else
#include "caucus/detail/spelling/compat_1.hpp"
#endif
