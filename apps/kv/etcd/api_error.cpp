#include "apps/kv/etcd/api_error.hpp"

#include "apps/kv/etcd/json_fields.hpp"

#include <caucus/outcome_error.hpp>

namespace kv {

api_error to_api_error(store_error error) {
  switch (error) {
    case store_error::key_empty: return {400, 3, "etcdserver: key is not provided"};
    case store_error::key_not_found: return {400, 3, "etcdserver: key not found"};
    case store_error::value_provided: return {400, 3, "etcdserver: value is provided"};
    case store_error::lease_provided: return {400, 3, "etcdserver: lease is provided"};
    case store_error::duplicate_key:
      return {400, 3, "etcdserver: duplicate key given in txn request"};
    case store_error::too_many_operations:
      return {400, 3, "etcdserver: too many operations in txn request"};
    case store_error::compacted:
      return {400, 11, "etcdserver: mvcc: required revision has been compacted"};
    case store_error::future_revision:
      return {400, 11, "etcdserver: mvcc: required revision is a future revision"};
    case store_error::lease_not_found: return {404, 5, "etcdserver: requested lease not found"};
    case store_error::lease_exists: return {400, 9, "etcdserver: lease already exists"};
    case store_error::ttl_too_long: return {400, 11, "etcdserver: too large lease TTL"};
    case store_error::no_space: return {429, 8, "etcdserver: mvcc: database space exceeded"};
    case store_error::answer_too_large:
      return {429, 8,
              "caucus-kv: the answer is larger than --answer-mib: ask for fewer keys at a time"};
    case store_error::none: break;
  }
  return {500, 13, "etcdserver: unknown error"};
}

api_error to_api_error(const caf::error& error) {
  return caucus::is_not_executed(error) ? no_leader : timed_out;
}

caucus::http::response error_response(const api_error& error) {
  return {.status = error.status,
          .body =
            to_json_text({{"error", error.text}, {"message", error.text}, {"code", error.code}})};
}

std::string error_stream_line(const api_error& error) {
  return to_json_text(
           {{"error",
             {{"grpc_code", error.code},
              {"code", error.code},
              {"http_code", error.status},
              {"message", error.text},
              {"http_status", error.status == 503 ? "Service Unavailable" : "Bad Request"}}}})
         + "\n";
}

} // namespace kv
