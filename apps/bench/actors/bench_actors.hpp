#pragma once

#include "apps/bench/harness/asked_ways.hpp"
#include "caucus/node.hpp"

namespace caucus::bench {

/// `put` adds one. `sub` takes one, and tells another actor of the kind to `add` it.
using tally_actor =
  interface<caf::result<int64_t>(caf::put_atom), caf::result<int64_t>(caf::sub_atom, std::string),
            caf::result<void>(caf::add_atom), caf::result<int64_t>(caf::get_atom)>;

/// The only kind whose actors send to each other.
inline constexpr auto tally_kind = "tally";

/// Its bytes are 100, with the length of the padding.
struct tally {
  int64_t count = 0;
  std::string padding = std::string(91, 'x');

  int64_t operator()(caf::put_atom) { return ++count; }
  int64_t operator()(effects& out, caf::sub_atom, const std::string& to) {
    out.tell(named<tally_actor>(tally_kind, to), caf::add_atom{});
    return --count;
  }
  void operator()(caf::add_atom) {
    ++count;
    deliveries.fetch_add(1, std::memory_order_relaxed);
  }
  int64_t operator()(caf::get_atom) const { return count; }

  /// Executed by the leaders in this process. No part of any state.
  static inline std::atomic<uint64_t> deliveries{0};
};

template <class F>
auto inspect(F& f, tally& x) {
  return f(x.count, x.padding);
}

inline auto make_tally() { return replicated<tally_actor, tally>().by_class(); }

inline std::string tally_name(uint64_t number) { return "actor-" + std::to_string(number); }

/// The number of an actor below `count`, at random. Any thread.
uint64_t random_below(uint64_t count);

/// Sends `put` to the actor whose number `choose` gives.
question puts(const named_actors<tally_actor>& all, std::function<uint64_t()> choose);

/// Makes the actors from `first` up to but without `end` exist.
void create_actors(caf::actor_system& system, const named_actors<tally_actor>& all, uint64_t first,
                   uint64_t end);

/// Questions a second, each of which leads to a later command that counts in `tally::deliveries`.
/// The time runs until all replicas have executed the last of those.
double measure_until_delivered(caf::actor_system& system, const question& ask,
                               const bench_options& options, std::chrono::nanoseconds duration);
/// The same for transfers among `count` actors.
double measure_transfers(caf::actor_system& system, const named_actors<tally_actor>& all,
                         uint64_t count, const bench_options& options,
                         std::chrono::nanoseconds duration);

} // namespace caucus::bench
