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
  wire::CompactionRequest request;
  if (!parse(call, message, request))
    return;
  const auto on_compacted = [self = *this, call, waits_until_freed = request.physical()](
                              const answer_origin& origin, const lease_answer& result) {
    if (!waits_until_freed)
      return call->answer(header_to_wire(origin, result.revision));
    // The local replica may not have executed the command yet. A linearizable read waits for that.
    self.ask<store_about>(
      self.store_->linearizable,
      [self, call](const answer_origin&, const store_about&) { self.answer_once_freed(call); },
      [call](const api_error&) { finish_with_error(call, timed_out); }, about_atom_v);
  };
  ask<lease_answer>(store_->linearizable, on_compacted, error_callback_for(call), compact_atom_v,
                    request.revision());
}

void etcd_service::answer_once_freed(grpc_call call) const {
  constexpr std::chrono::milliseconds poll_interval{20};
  ask<store_about>(
    store_->local,
    [self = *this, call, poll_interval](const answer_origin& origin, const store_about& about) {
      if (!about.has_garbage)
        call->answer(header_to_wire(origin, about.revision));
      else if (self.cluster_->is_leaderless())
        finish_with_error(call, timed_out);
      else
        self.store_->local.after(poll_interval, [self, call] { self.answer_once_freed(call); });
    },
    error_callback_for(call), about_atom_v);
}

} // namespace kv
