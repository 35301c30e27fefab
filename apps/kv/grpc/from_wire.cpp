#include "apps/kv/grpc/from_wire.hpp"

#include "apps/kv/store/request_check.hpp"

namespace kv {

namespace {

/// `last` is the enumeration's highest value.
template <class Enum>
bool take_choice(Enum& into, uint32_t number, Enum last) {
  into = static_cast<Enum>(number);
  return number <= static_cast<uint32_t>(last);
}

bool take_condition(condition& into, const wire::Condition& x) {
  if (!take_choice(into.result, x.result(), comparison::not_equal)
      || !take_choice(into.target, x.target(), compare_target::lease))
    return false;
  into.key = x.key();
  into.range_end = x.range_end();
  switch (into.target) {
    case compare_target::version: into.number = x.version(); break;
    case compare_target::created: into.number = x.created(); break;
    case compare_target::modified: into.number = x.modified(); break;
    case compare_target::value: into.value = x.value(); break;
    case compare_target::lease: into.number = x.lease(); break;
  }
  return true;
}

template <class T>
bool take_known(T& into, std::optional<T> x) {
  if (!x)
    return false;
  into = *std::move(x);
  return true;
}

/// Protobuf's parser limits how deep transactions nest.
bool take_operation(operation& into, const wire::Operation& x) {
  using kind = enum operation::kind;
  switch (x.kind_case()) {
    case wire::Operation::kRange:
      into.kind = kind::range;
      return take_known(into.range, from_wire(x.range()));
    case wire::Operation::kPut:
      into.kind = kind::put;
      into.put = from_wire(x.put());
      break;
    case wire::Operation::kErase:
      into.kind = kind::erase;
      into.erase = from_wire(x.erase());
      break;
    case wire::Operation::kTransaction:
      into.kind = kind::transaction;
      return take_known(into.transaction, from_wire(x.transaction()));
    case wire::Operation::KIND_NOT_SET: break;
  }
  return true;
}

/// Of all levels.
int count_parts(const wire::Transaction& x) {
  auto count = x.conditions_size() + x.success_size() + x.failure_size();
  for (const auto* list : {&x.success(), &x.failure()})
    for (const auto& one : *list)
      count += one.has_transaction() ? count_parts(one.transaction()) : 0;
  return count;
}

watch_create watch_of(const wire::WatchCreate& x) {
  watch_create made{.id = x.id(),
                    .keys = watched_interval(x.key(), x.range_end()),
                    .start_revision = x.start_revision(),
                    .wants_previous = x.wants_previous(),
                    .wants_progress = x.wants_progress(),
                    .takes_fragments = x.takes_fragments()};
  for (const auto filter : x.filters()) {
    made.sees_puts = made.sees_puts && filter != 0;
    made.sees_deletes = made.sees_deletes && filter != 1;
    made.has_unknown_filter = made.has_unknown_filter || filter > 1;
  }
  return made;
}

} // namespace

std::optional<range_query> from_wire(const wire::Range& x) {
  range_query made{.key = x.key(),
                   .range_end = x.range_end(),
                   .limit = x.limit(),
                   .revision = x.revision(),
                   .keys_only = x.keys_only(),
                   .count_only = x.count_only(),
                   .modified_min = x.modified_min(),
                   .modified_max = x.modified_max(),
                   .created_min = x.created_min(),
                   .created_max = x.created_max()};
  if (!take_choice(made.order, x.order(), sort_order::descend)
      || !take_choice(made.target, x.target(), sort_target::value))
    return std::nullopt;
  return made;
}

put_request from_wire(const wire::Put& x) {
  return {.key = x.key(),
          .value = x.value(),
          .lease = x.lease(),
          .wants_previous = x.wants_previous(),
          .keeps_value = x.keeps_value(),
          .keeps_lease = x.keeps_lease()};
}

erase_request from_wire(const wire::Erase& x) {
  return {.key = x.key(), .range_end = x.range_end(), .wants_previous = x.wants_previous()};
}

std::optional<transaction> from_wire(const wire::Transaction& x) {
  transaction made;
  bool is_known = true;
  for (const auto& one : x.conditions())
    is_known = is_known && take_condition(made.conditions.emplace_back(), one);
  for (const auto& one : x.success())
    is_known = is_known && take_operation(made.success.emplace_back(), one);
  for (const auto& one : x.failure())
    is_known = is_known && take_operation(made.failure.emplace_back(), one);
  return is_known ? std::optional{std::move(made)} : std::nullopt;
}

bool has_too_many_parts(const wire::Transaction& x) {
  return static_cast<size_t>(count_parts(x)) > operations_max * operations_max;
}

std::optional<watch_request> from_wire(const wire::Watch& x) {
  switch (x.kind_case()) {
    case wire::Watch::kCreate: return watch_of(x.create());
    case wire::Watch::kCancel: return watch_cancel{x.cancel().id()};
    case wire::Watch::kProgress: return watch_progress{};
    case wire::Watch::KIND_NOT_SET: break;
  }
  return std::nullopt;
}

} // namespace kv
