#include "apps/kv/etcd/refusal.hpp"

#include "apps/kv/etcd/json_fields.hpp"

#include <caucus/outcome_error.hpp>

namespace kv {

refusal refusal_of(fault x) {
  switch (x) {
    case fault::key_missing: return {400, 3, "etcdserver: key is not provided"};
    case fault::key_unknown: return {400, 3, "etcdserver: key not found"};
    case fault::value_given: return {400, 3, "etcdserver: value is provided"};
    case fault::lease_given: return {400, 3, "etcdserver: lease is provided"};
    case fault::duplicate_key: return {400, 3, "etcdserver: duplicate key given in txn request"};
    case fault::too_many_operations:
      return {400, 3, "etcdserver: too many operations in txn request"};
    case fault::compacted:
      return {400, 11, "etcdserver: mvcc: required revision has been compacted"};
    case fault::future_revision:
      return {400, 11, "etcdserver: mvcc: required revision is a future revision"};
    case fault::lease_unknown: return {404, 5, "etcdserver: requested lease not found"};
    case fault::lease_taken: return {400, 9, "etcdserver: lease already exists"};
    case fault::ttl_too_long: return {400, 11, "etcdserver: too large lease TTL"};
    case fault::no_space: return {429, 8, "etcdserver: mvcc: database space exceeded"};
    case fault::answer_too_large:
      return {429, 8,
              "caucus-kv: the answer is larger than --answer-mib: ask for fewer keys at a time"};
    case fault::none: break;
  }
  return {500, 13, "etcdserver: unknown error"};
}

refusal refusal_of(const caf::error& why) {
  return caucus::is_not_executed(why) ? no_leader : timed_out;
}

caucus::http::response answer_of(const refusal& x) {
  return {.status = x.status,
          .body = to_text({{"error", x.text}, {"message", x.text}, {"code", x.code}})};
}

std::string message_of(const refusal& x) {
  return to_text({{"error",
                   {{"grpc_code", x.code},
                    {"code", x.code},
                    {"http_code", x.status},
                    {"message", x.text},
                    {"http_status", x.status == 503 ? "Service Unavailable" : "Bad Request"}}}})
         + "\n";
}

} // namespace kv
