#pragma once

#include "caucus/local_messages.hpp"
#include "caucus/node.hpp"

CAUCUS_BEGIN_LOCAL_MESSAGES(stamp_book_types, 770)
CAF_ADD_TYPE_ID(stamp_book_types, (std::vector<int64_t>))
CAUCUS_END_LOCAL_MESSAGES(stamp_book_types)

namespace caucus::cluster_sim {

/// `add` answers with the number of stamps so far and the log's time in nanoseconds. `put` pads the
/// state with so many random bytes, so that its snapshots are files and take time to send.
using stamp_book_actor = interface<caf::result<std::vector<int64_t>>(caf::add_atom),
                                   caf::result<std::vector<int64_t>>(caf::put_atom, uint64_t)>;

struct stamp_book {
  int64_t stamps = 0;
  std::string padding;

  std::vector<int64_t> operator()(const context& now, caf::add_atom) {
    return {++stamps, std::chrono::nanoseconds{now.time().time_since_epoch()}.count()};
  }
  std::vector<int64_t> operator()(const context& now, caf::put_atom, uint64_t bytes) {
    while (padding.size() < bytes)
      padding += std::to_string(now.random());
    return (*this)(now, caf::add_atom{});
  }
};

template <class F>
auto inspect(F& f, stamp_book& x) {
  return versioned<1>(f, "stamp_book", field("stamps", x.stamps), field("padding", x.padding));
}

inline auto make_stamp_book() { return replicated<stamp_book_actor, stamp_book>().by_class(); }

} // namespace caucus::cluster_sim
