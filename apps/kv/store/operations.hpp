#pragma once

// The store's write requests and transactions, and their answers.

#include "apps/kv/store/range_query.hpp"

namespace kv {

struct put_request {
  std::string key;
  std::string value{};
  int64_t lease = 0;
  bool wants_previous = false;
  bool keeps_value = false; ///< Keeps the current value. The key must exist.
  bool keeps_lease = false; ///< Keeps the current lease. The key must exist.
};

struct put_answer {
  store_error error = store_error::none;
  int64_t revision = 0;
  record_ptr previous{}; ///< Set if `wants_previous` was set and the key existed.
};

struct erase_request {
  std::string key;
  std::string range_end{};
  bool wants_previous = false;
};

struct erase_answer {
  store_error error = store_error::none;
  int64_t revision = 0;
  int64_t count = 0;
  std::vector<record_ptr> previous{}; ///< Filled if `wants_previous` was set.
};

enum class comparison : uint8_t { equal, greater, less, not_equal };
enum class compare_target : uint8_t { version, created, modified, value, lease };

/// A comparison in a transaction (etcd's `Compare`). It holds if, for every key in the range, the
/// field `target` compares to `number` as `result` says.
struct condition {
  std::string key;
  std::string range_end{};
  comparison result = comparison::equal;
  compare_target target = compare_target::version;
  int64_t number = 0;
  std::string value{}; ///< Used instead of `number` if the target is `value`.
};

struct operation;

struct transaction {
  std::vector<condition> conditions;
  std::vector<operation> success; ///< Executed if all conditions hold; otherwise `failure` is.
  std::vector<operation> failure;
};

struct operation {
  enum class kind : uint8_t { none, range, put, erase, transaction };

  /// Selects which of the following members is valid.
  enum kind kind = kind::none;
  range_query range;
  put_request put;
  erase_request erase;
  struct transaction transaction;
};

struct operation_answer;

struct transaction_answer {
  store_error error = store_error::none;
  int64_t revision = 0;
  bool has_succeeded = false;
  std::vector<operation_answer> answers; ///< One for each operation of the executed branch.
};

struct operation_answer {
  enum operation::kind kind = operation::kind::none;
  range_answer range;
  put_answer put;
  erase_answer erase;
  transaction_answer transaction;
};

} // namespace kv
