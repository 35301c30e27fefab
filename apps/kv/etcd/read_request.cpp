#include "apps/kv/etcd/read_request.hpp"

#include "apps/kv/store/request_check.hpp"

namespace kv {

namespace {

void set_first_error(std::string& error, const char* text) {
  if (error.empty())
    error = text;
}

condition read_condition(const json& object, std::string& error) {
  const json_fields fields{object, error};
  condition compare;
  compare.key = fields.bytes("key");
  compare.range_end = fields.bytes("range_end");
  compare.result = fields.choice<comparison>("result", {"EQUAL", "GREATER", "LESS", "NOT_EQUAL"});
  compare.target =
    fields.choice<compare_target>("target", {"VERSION", "CREATE", "MOD", "VALUE", "LEASE"});
  static constexpr const char* names[] = {"version", "create_revision", "mod_revision", "value",
                                          "lease"};
  int given = 0;
  for (const auto* name : names)
    given += fields.has(name) ? 1 : 0;
  if (given > 1)
    set_first_error(
      error, "a compare has more than one of version, create_revision, mod_revision, value and "
             "lease");
  const auto* expected = names[static_cast<size_t>(compare.target)];
  if (compare.target == compare_target::value)
    compare.value = fields.bytes(expected);
  else
    compare.number = fields.number(expected);
  return compare;
}

transaction read_nested(const json& object, std::string& error, size_t depth);

operation read_operation(const json& object, std::string& error, size_t depth) {
  using kind = enum operation::kind;
  const json_fields fields{object, error};
  operation op;
  for (const auto& [name, field_kind] : {std::pair{"request_range", kind::range},
                                         {"request_put", kind::put},
                                         {"request_delete_range", kind::erase},
                                         {"request_txn", kind::transaction}}) {
    if (!fields.has(name))
      continue;
    if (op.kind != kind::none)
      set_first_error(error, "an operation of a transaction has more than one request");
    op.kind = field_kind;
    const auto& request = fields.object(name);
    switch (field_kind) {
      case kind::range: op.range = read_range(request, error); break;
      case kind::put: op.put = read_put(request, error); break;
      case kind::erase: op.erase = read_erase(request, error); break;
      case kind::transaction: op.transaction = read_nested(request, error, depth + 1); break;
      case kind::none: break;
    }
  }
  return op;
}

/// Limits the recursion. Each level uses up one operation, so only a raised limit would allow more.
transaction read_nested(const json& object, std::string& error, size_t depth) {
  transaction request;
  if (depth > operations_max) {
    set_first_error(error, "etcdserver: too many operations in txn request");
    return request;
  }
  const json_fields fields{object, error};
  for (const auto& item : fields.list("compare"))
    request.conditions.push_back(read_condition(item, error));
  for (const auto& item : fields.list("success"))
    request.success.push_back(read_operation(item, error, depth));
  for (const auto& item : fields.list("failure"))
    request.failure.push_back(read_operation(item, error, depth));
  return request;
}

} // namespace

range_query read_range(const json& object, std::string& error) {
  const json_fields fields{object, error};
  range_query request;
  request.key = fields.bytes("key");
  request.range_end = fields.bytes("range_end");
  request.limit = fields.number("limit");
  request.revision = fields.number("revision");
  request.order = fields.choice<sort_order>("sort_order", {"NONE", "ASCEND", "DESCEND"});
  request.target =
    fields.choice<sort_target>("sort_target", {"KEY", "VERSION", "CREATE", "MOD", "VALUE"});
  // Only validated here; the caller reads this field.
  static_cast<void>(fields.flag("serializable"));
  request.keys_only = fields.flag("keys_only");
  request.count_only = fields.flag("count_only");
  request.modified_min = fields.number("min_mod_revision");
  request.modified_max = fields.number("max_mod_revision");
  request.created_min = fields.number("min_create_revision");
  request.created_max = fields.number("max_create_revision");
  return request;
}

put_request read_put(const json& object, std::string& error) {
  const json_fields fields{object, error};
  put_request request;
  request.key = fields.bytes("key");
  request.value = fields.bytes("value");
  request.lease = fields.number("lease");
  request.wants_previous = fields.flag("prev_kv");
  request.keeps_value = fields.flag("ignore_value");
  request.keeps_lease = fields.flag("ignore_lease");
  return request;
}

erase_request read_erase(const json& object, std::string& error) {
  const json_fields fields{object, error};
  erase_request request;
  request.key = fields.bytes("key");
  request.range_end = fields.bytes("range_end");
  request.wants_previous = fields.flag("prev_kv");
  return request;
}

transaction read_transaction(const json& object, std::string& error) {
  return read_nested(object, error, 0);
}

} // namespace kv
