#pragma once

// Serialization of requests and answers. The log stores requests and snapshots store answers, so
// the format must stay readable: add new fields with `caucus::since`.

#include "apps/kv/store/storage.hpp"

namespace kv {

template <class F>
auto inspect(F& f, range_query& x) {
  using caucus::field;
  return caucus::versioned<1>(
    f, "range_query", field("key", x.key), field("range_end", x.range_end), field("limit", x.limit),
    field("revision", x.revision), field("order", x.order), field("target", x.target),
    field("keys_only", x.keys_only), field("count_only", x.count_only),
    field("modified_min", x.modified_min), field("modified_max", x.modified_max),
    field("created_min", x.created_min), field("created_max", x.created_max));
}

template <class F>
auto inspect(F& f, range_answer& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "range_answer", field("refused", x.error),
                              field("revision", x.revision), field("records", x.records),
                              field("count", x.count), field("has_more", x.has_more));
}

template <class F>
auto inspect(F& f, put_request& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "put_request", field("key", x.key), field("value", x.value),
                              field("lease", x.lease), field("wants_previous", x.wants_previous),
                              field("keeps_value", x.keeps_value),
                              field("keeps_lease", x.keeps_lease));
}

template <class F>
auto inspect(F& f, put_answer& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "put_answer", field("refused", x.error),
                              field("revision", x.revision), field("previous", x.previous));
}

template <class F>
auto inspect(F& f, erase_request& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "erase_request", field("key", x.key),
                              field("range_end", x.range_end),
                              field("wants_previous", x.wants_previous));
}

template <class F>
auto inspect(F& f, erase_answer& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "erase_answer", field("refused", x.error),
                              field("revision", x.revision), field("count", x.count),
                              field("previous", x.previous));
}

template <class F>
auto inspect(F& f, condition& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "condition", field("key", x.key), field("range_end", x.range_end),
                              field("result", x.result), field("target", x.target),
                              field("number", x.number), field("value", x.value));
}

template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, operation& x);
template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, operation_answer& x);

template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, transaction& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "transaction", field("conditions", x.conditions),
                              field("success", x.success), field("failure", x.failure));
}

template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, transaction_answer& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "transaction_answer", field("refused", x.error),
                              field("revision", x.revision),
                              field("has_succeeded", x.has_succeeded), field("answers", x.answers));
}

/// A field that is serialized only if the operation is of the kind `wanted`.
template <class T>
struct field_of_kind {
  const enum operation::kind& kind;
  enum operation::kind wanted;
  T& value;

  template <class F>
  caf::error save(F& f) {
    return kind == wanted ? f(value) : caf::error{};
  }
  template <class F>
  caf::error load(F& f, uint32_t) {
    return save(f);
  }
};

template <class F, class T>
void show(F& f, field_of_kind<T>& x) {
  if (x.kind == x.wanted)
    f(x.value);
}

/// Serializes an `operation` or an `operation_answer`, whose members have the same names.
template <class F, class T>
caucus::spelling::inspect_result<F> inspect_by_kind(F& f, const char* name, T& x) {
  using kind = enum operation::kind;
  return caucus::versioned<1>(
    f, name, caucus::field("kind", x.kind),
    field_of_kind<decltype(x.range)>{x.kind, kind::range, x.range},
    field_of_kind<decltype(x.put)>{x.kind, kind::put, x.put},
    field_of_kind<decltype(x.erase)>{x.kind, kind::erase, x.erase},
    field_of_kind<decltype(x.transaction)>{x.kind, kind::transaction, x.transaction});
}

template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, operation& x) {
  return inspect_by_kind(f, "operation", x);
}

template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, operation_answer& x) {
  return inspect_by_kind(f, "operation_answer", x);
}

} // namespace kv
