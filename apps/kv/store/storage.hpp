#pragma once

// Serialization of the store and its records, for the log, snapshots and messages between nodes.

#include "apps/kv/store/store.hpp"

#include <caucus/versioned.hpp>

namespace kv {

/// A null pointer is stored as a record with an empty key, which no real record has.
template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, record_ptr& x) {
  record loaded;
  // The cast is safe because saving doesn't modify the record.
  auto& fields = caucus::spelling::is_saving<F> && x ? const_cast<record&>(*x) : loaded;
  return caucus::spelling::each_then(
    f, [&] { x = loaded.key.empty() ? record_ptr{} : make_record(std::move(loaded)); }, fields.key,
    fields.value, fields.created, fields.modified, fields.version, fields.lease);
}

template <class F>
auto inspect(F& f, stored_change& x) {
  return caucus::spelling::each(f, x.key, x.before);
}

template <class F>
auto inspect(F& f, stored_revision& x) {
  return caucus::spelling::each(f, x.revision, x.time_ms, x.changes);
}

template <class F>
auto inspect(F& f, stored_keys& x) {
  return caucus::versioned<1>(
    f, "keys", caucus::field("records", x.records), caucus::field("history", x.history),
    caucus::field("revision", x.revision), caucus::field("compacted", x.compacted));
}

template <class F>
auto inspect(F& f, lease& x) {
  return caucus::spelling::each(f, x.ttl_s, x.renewed_ms, x.check_at_ms);
}

template <class F>
auto inspect(F& f, stored_leases& x) {
  return caucus::versioned<1>(f, "leases", caucus::field("leases", x.leases),
                              caucus::field("now", x.now_ms), caucus::field("term", x.term),
                              caucus::field("led since", x.elected_ms));
}

template <class F>
auto inspect(F& f, lease_clock& x) {
  return caucus::versioned<1>(f, "lease_clock", caucus::field("election", x.election_ms),
                              caucus::field("paused", x.paused_ms),
                              caucus::field("resumed", x.resumed_ms));
}

template <class F>
auto inspect(F& f, store& x) {
  stored_store stored;
  if constexpr (!F::is_loading)
    stored = x.to_stored();
  auto error = caucus::versioned_when<2>(f, "store", x.has_rules_2(),
                                         std::tuple{caucus::field("keys", stored.keys),
                                                    caucus::field("leases", stored.leases),
                                                    caucus::field("bytes max", stored.bytes_max)},
                                         caucus::since<2>("lease clock", stored.clock));
  if constexpr (F::is_loading)
    if (!error)
      x = store{std::move(stored)};
  return error;
}

} // namespace kv
