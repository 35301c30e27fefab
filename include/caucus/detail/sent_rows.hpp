#pragma once

#include "caucus/detail/handler_thunks.hpp"

#include <array>
#include <span>

namespace caucus::handlers {

/// A message as its sender knows it: without a state, and without saying which kind it is.
template <class Signature>
struct sent {
  using signature = Signature;
  static constexpr bool is_command = false;
};

template <class Signature>
handler_row row_of_sent() {
  using args = typename Signature::template args<list>;
  using calls = thunks<void, sent<Signature>, args>;
  handler_row row;
  row.name = name_of(static_cast<args*>(nullptr));
  row.id = hash_of(row.name);
  row.matches = calls::matches;
  row.write_arguments = calls::write_arguments;
  row.read_result = read_result<typename Signature::result>;
  row.result = name_of_result<typename Signature::result>();
  row.versioned_arguments = versions_in<typename calls::argument_tuple>();
  row.versioned_result = versions_in<typename calls::result>();
  return row;
}

template <class... Signatures>
std::span<const handler_row> rows_of_sent(list<Signatures...>*) {
  static const std::array<handler_row, sizeof...(Signatures)> rows{row_of_sent<Signatures>()...};
  return rows;
}

} // namespace caucus::handlers
