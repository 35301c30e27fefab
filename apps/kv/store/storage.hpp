#pragma once

// How the store and its records become bytes: in the log, in snapshots and between nodes.

#include "apps/kv/store/store.hpp"

#include <caucus/versioned.hpp>

namespace kv {

/// None is a record without a key, which no real one is.
template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, record_ptr& x) {
  record read;
  // It only reads then.
  auto& of = caucus::spelling::is_saving<F> && x ? const_cast<record&>(*x) : read;
  return caucus::spelling::each_then(
    f, [&] { x = read.key.empty() ? record_ptr{} : make_record(std::move(read)); }, of.key,
    of.value, of.created, of.modified, of.version, of.lease);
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
  return caucus::spelling::each(f, x.ttl_s, x.renewed_ms, x.checked_ms);
}

template <class F>
auto inspect(F& f, stored_leases& x) {
  return caucus::versioned<1>(f, "leases", caucus::field("leases", x.leases),
                              caucus::field("now", x.now_ms), caucus::field("term", x.term),
                              caucus::field("led since", x.led_since_ms));
}

template <class F>
auto inspect(F& f, lease_clock& x) {
  return caucus::versioned<1>(f, "lease_clock", caucus::field("election", x.election_ms),
                              caucus::field("paused", x.paused_ms),
                              caucus::field("resumed", x.resumed_ms));
}

template <class F>
auto inspect(F& f, store& x) {
  stored_store parts;
  if constexpr (!F::is_loading)
    parts = x.parts();
  auto failed = caucus::versioned_when<2>(f, "store", x.has_rules_2(),
                                          std::tuple{caucus::field("keys", parts.keys),
                                                     caucus::field("leases", parts.leases),
                                                     caucus::field("bytes max", parts.bytes_max)},
                                          caucus::since<2>("lease clock", parts.clock));
  if constexpr (F::is_loading)
    if (!failed)
      x = store{std::move(parts)};
  return failed;
}

} // namespace kv
