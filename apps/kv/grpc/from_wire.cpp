#include "apps/kv/grpc/from_wire.hpp"

#include "apps/kv/store/request_check.hpp"

namespace kv {

namespace {

/// Returns false if `number` isn't between 0 and `last`, the enum's highest value.
template <class Enum>
bool read_enum(Enum& converted, int number, Enum last) {
  converted = static_cast<Enum>(number);
  return number >= 0 && number <= static_cast<int>(last);
}

bool convert_condition(condition& converted, const wire::Compare& message) {
  if (!read_enum(converted.result, message.result(), comparison::not_equal)
      || !read_enum(converted.target, message.target(), compare_target::lease))
    return false;
  converted.key = message.key();
  converted.range_end = message.range_end();
  switch (converted.target) {
    case compare_target::version: converted.number = message.version(); break;
    case compare_target::created: converted.number = message.create_revision(); break;
    case compare_target::modified: converted.number = message.mod_revision(); break;
    case compare_target::value: converted.value = message.value(); break;
    case compare_target::lease: converted.number = message.lease(); break;
  }
  return true;
}

template <class T>
bool assign_if_valid(T& converted, std::optional<T> value) {
  if (!value)
    return false;
  converted = *std::move(value);
  return true;
}

/// The recursion is bounded, because protobuf's parser limits the nesting of messages.
bool convert_operation(operation& converted, const wire::RequestOp& message) {
  using kind = enum operation::kind;
  switch (message.request_case()) {
    case wire::RequestOp::kRequestRange:
      converted.kind = kind::range;
      return assign_if_valid(converted.range, from_wire(message.request_range()));
    case wire::RequestOp::kRequestPut:
      converted.kind = kind::put;
      converted.put = from_wire(message.request_put());
      break;
    case wire::RequestOp::kRequestDeleteRange:
      converted.kind = kind::erase;
      converted.erase = from_wire(message.request_delete_range());
      break;
    case wire::RequestOp::kRequestTxn:
      converted.kind = kind::transaction;
      return assign_if_valid(converted.transaction, from_wire(message.request_txn()));
    case wire::RequestOp::REQUEST_NOT_SET: break;
  }
  return true;
}

/// Counts conditions and operations, including those of nested transactions.
int count_operations(const wire::TxnRequest& message) {
  auto count = message.compare_size() + message.success_size() + message.failure_size();
  for (const auto* list : {&message.success(), &message.failure()})
    for (const auto& item : *list)
      count += item.has_request_txn() ? count_operations(item.request_txn()) : 0;
  return count;
}

watch_create watch_of(const wire::WatchCreateRequest& message) {
  watch_create result{.id = message.watch_id(),
                      .keys = watched_interval(message.key(), message.range_end()),
                      .start_revision = message.start_revision(),
                      .wants_previous = message.prev_kv(),
                      .wants_progress = message.progress_notify(),
                      .allows_fragments = message.fragment()};
  for (const auto filter : message.filters()) {
    result.wants_puts = result.wants_puts && filter != wire::WatchCreateRequest::NOPUT;
    result.wants_deletes = result.wants_deletes && filter != wire::WatchCreateRequest::NODELETE;
    result.has_unknown_filter |= !wire::WatchCreateRequest::Filter_IsValid(filter);
  }
  return result;
}

} // namespace

std::optional<range_query> from_wire(const wire::RangeRequest& message) {
  range_query result{.key = message.key(),
                     .range_end = message.range_end(),
                     .limit = message.limit(),
                     .revision = message.revision(),
                     .keys_only = message.keys_only(),
                     .count_only = message.count_only(),
                     .modified_min = message.min_mod_revision(),
                     .modified_max = message.max_mod_revision(),
                     .created_min = message.min_create_revision(),
                     .created_max = message.max_create_revision()};
  if (!read_enum(result.order, message.sort_order(), sort_order::descend)
      || !read_enum(result.target, message.sort_target(), sort_target::value))
    return std::nullopt;
  return result;
}

put_request from_wire(const wire::PutRequest& message) {
  return {.key = message.key(),
          .value = message.value(),
          .lease = message.lease(),
          .wants_previous = message.prev_kv(),
          .keeps_value = message.ignore_value(),
          .keeps_lease = message.ignore_lease()};
}

erase_request from_wire(const wire::DeleteRangeRequest& message) {
  return {
    .key = message.key(), .range_end = message.range_end(), .wants_previous = message.prev_kv()};
}

std::optional<transaction> from_wire(const wire::TxnRequest& message) {
  transaction result;
  bool is_valid = true;
  for (const auto& item : message.compare())
    is_valid = is_valid && convert_condition(result.conditions.emplace_back(), item);
  for (const auto& item : message.success())
    is_valid = is_valid && convert_operation(result.success.emplace_back(), item);
  for (const auto& item : message.failure())
    is_valid = is_valid && convert_operation(result.failure.emplace_back(), item);
  return is_valid ? std::optional{std::move(result)} : std::nullopt;
}

bool has_too_many_operations(const wire::TxnRequest& message, size_t list_limit) {
  return static_cast<size_t>(count_operations(message))
         > std::max(operations_max * operations_max, 3 * list_limit);
}

std::optional<watch_request> from_wire(const wire::WatchRequest& message) {
  if (message.has_create_request())
    return watch_of(message.create_request());
  if (message.has_cancel_request())
    return watch_cancel{message.cancel_request().watch_id()};
  if (message.has_progress_request())
    return watch_progress{};
  return std::nullopt;
}

} // namespace kv
