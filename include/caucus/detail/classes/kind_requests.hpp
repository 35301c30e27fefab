#pragma once

#include "caucus/detail/classes/fwd.hpp"

#include <optional>

namespace caucus::classes {

/// A search without its types. The bounds are in the bytes of `append_key`.
struct search_request {
  uint32_t index = 0;  ///< Its id.
  std::string equal{}; ///< The first parts of the key. The next three are about the following part.
  std::string from{};
  std::string below{};
  std::string text_prefix{}; ///< Not encoded.
  uint64_t limit = 100;
  std::string cursor{};
};

/// Throws `std::logic_error` if the request has a range already.
void fix_next_part(search_request& request, std::string_view part);
/// Throws `std::logic_error` if the class's `define` has no index with this `member_key`.
uint32_t find_index(const definition& actor, const char* member);

// `any` is the handle of any actor of the kind.
counted_pointer<response_slot> start_search(const actor_pointer& any, const search_request& request,
                                            const std::optional<encoded_request>& query);
counted_pointer<response_slot> start_reading_feed(const actor_pointer& any, const definition& actor,
                                                  std::string_view cursor, int64_t wait_ms);

} // namespace caucus::classes
