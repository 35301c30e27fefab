#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/from_wire.hpp"
#include "apps/kv/grpc/json_mapping.hpp"
#include "apps/kv/grpc/to_wire.hpp"

#include <google/protobuf/io/coded_stream.h>

namespace kv {

namespace {

constexpr auto as_message = [](const answer_origin& origin, const auto& answer) {
  return to_wire(origin, answer);
};

} // namespace

void etcd_service::range(grpc_call call, const std::string& message) const {
  wire::RangeRequest request;
  if (!parse(call, message, request))
    return;
  auto query = from_wire(request);
  if (!query)
    return finish_with_error(call, {3, "etcdserver: invalid sort option"});
  forward_within_budget<range_answer>(request.serializable() ? store_->local : store_->linearizable,
                                      call, as_message, *std::move(query));
}

void etcd_service::put(grpc_call call, const std::string& message) const {
  wire::PutRequest request;
  if (!parse(call, message, request))
    return;
  if (request.prev_kv())
    forward_within_budget<put_answer>(store_->linearizable, call, as_message, from_wire(request));
  else
    forward<put_answer>(store_->linearizable, call, as_message, from_wire(request));
}

void etcd_service::erase(grpc_call call, const std::string& message) const {
  if (wire::DeleteRangeRequest request; parse(call, message, request))
    forward_within_budget<erase_answer>(store_->linearizable, call, as_message, from_wire(request));
}

void etcd_service::txn(grpc_call call, const std::string& message) const {
  google::protobuf::io::CodedInputStream input{reinterpret_cast<const uint8_t*>(message.data()),
                                               static_cast<int>(message.size())};
  input.SetRecursionLimit(message_depth_max); // The default allows 49 nested transactions.
  wire::TxnRequest request;
  if (!request.ParseFromCodedStream(&input) || !input.ConsumedEntireMessage())
    return finish_with_error(call, malformed_request);
  const auto list_limit = settings().transaction_operations_max;
  if (has_too_many_operations(request, list_limit))
    return finish_with_error(call, to_api_error(store_error::too_many_operations));
  auto txn_request = from_wire(request);
  if (!txn_request)
    return finish_with_error(call, malformed_request);
  if (const auto error = check_lists(*txn_request, list_limit); error != store_error::none)
    return finish_with_error(call, to_api_error(error));
  forward_within_budget<transaction_answer>(store_->linearizable, call, as_message,
                                            *std::move(txn_request));
}

void etcd_service::compact(grpc_call call, const std::string& message) const {
  if (wire::CompactionRequest request; parse(call, message, request))
    ask_compaction(
      request.revision(), request.physical(),
      [call](const answer_origin& origin, int64_t current_revision) {
        call->answer(header_to_wire(origin, current_revision));
      },
      callbacks_for(call).refuse);
}

} // namespace kv
