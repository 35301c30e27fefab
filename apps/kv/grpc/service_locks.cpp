#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/to_wire.hpp"
#include "apps/kv/locks/election_observer.hpp"
#include "apps/kv/locks/lock_request.hpp"

#include <management.pb.h>

namespace kv {

namespace {

constexpr api_error not_elected{2, "election: not leader"};
constexpr api_error nobody_elected{2, "election: no leader"};
constexpr api_error leader_key_missing{2, "\"leader\" field must be provided"};

std::string leader_message(const answer_origin& origin, int64_t revision, const record& leader) {
  wire::LeaderResponse response;
  fill_header(*response.mutable_header(), origin, revision);
  fill_record(*response.mutable_kv(), leader);
  return response.SerializeAsString();
}

/// A transaction that runs `op` if the key that Campaign has returned still exists.
transaction while_elected(const wire::LeaderKey& leader, operation op) {
  const condition is_same_key{
    .key = leader.key(), .target = compare_target::created, .number = leader.rev()};
  return {{is_same_key}, {std::move(op)}, {}};
}

} // namespace

void etcd_service::as_user(grpc_call call, const std::function<void(api_backend)>& proceed) const {
  ask_access(
    store_->linearizable, {access_query::kind::any_user},
    [self = *this, proceed](const answer_origin&, const access_answer& answer) {
      proceed(self.acting_for({.user = answer.caller}));
    },
    error_callback_for(call));
}

void etcd_service::lock(grpc_call call, const std::string& message) const {
  const auto encode = [](const answer_origin& origin, int64_t revision, const record& own) {
    wire::LockResponse response;
    fill_header(*response.mutable_header(), origin, revision);
    response.set_key(own.key);
    return response.SerializeAsString();
  };
  if (wire::CampaignRequest request; parse(call, message, request))
    as_user(call, [call, request, encode](api_backend backend) {
      std::make_shared<lock_request>(std::move(backend), call, request.name(), encode)
        ->start(request.lease(), {});
    });
}

void etcd_service::unlock(grpc_call call, const std::string& message) const {
  if (wire::UnlockRequest request; parse(call, message, request))
    forward<erase_answer>(store_->linearizable, call, as_header, erase_request{request.key()});
}

void etcd_service::campaign(grpc_call call, const std::string& message) const {
  wire::CampaignRequest request;
  if (!parse(call, message, request))
    return;
  const auto encode = [name = request.name()](const answer_origin& origin, int64_t revision,
                                              const record& own) {
    wire::CampaignResponse response;
    fill_header(*response.mutable_header(), origin, revision);
    auto& elected = *response.mutable_leader();
    elected.set_name(name);
    elected.set_key(own.key);
    elected.set_rev(own.created);
    elected.set_lease(own.lease);
    return response.SerializeAsString();
  };
  as_user(call, [call, request, encode](api_backend backend) {
    std::make_shared<lock_request>(std::move(backend), call, request.name(), encode)
      ->start(request.lease(), request.value());
  });
}

void etcd_service::proclaim(grpc_call call, const std::string& message) const {
  wire::ProclaimRequest request;
  if (!parse(call, message, request))
    return;
  if (!request.has_leader())
    return finish_with_error(call, leader_key_missing);
  if (request.leader().rev() == 0) // The comparison would hold for a key that doesn't exist.
    return finish_with_error(call, not_elected);
  operation op;
  op.kind = operation::kind::put;
  op.put = {request.leader().key(), request.value(), request.leader().lease()};
  ask<transaction_answer>(
    store_->linearizable,
    [call](const answer_origin& origin, const transaction_answer& answer) {
      if (answer.has_succeeded)
        call->answer(header_to_wire(origin, answer.revision));
      else
        finish_with_error(call, not_elected);
    },
    error_callback_for(call), while_elected(request.leader(), std::move(op)));
}

void etcd_service::resign(grpc_call call, const std::string& message) const {
  wire::ProclaimRequest request;
  if (!parse(call, message, request))
    return;
  if (!request.has_leader())
    return finish_with_error(call, leader_key_missing);
  operation op;
  op.kind = operation::kind::erase;
  op.erase = {request.leader().key()};
  forward<transaction_answer>(store_->linearizable, call, as_header,
                              while_elected(request.leader(), std::move(op)));
}

void etcd_service::leader(grpc_call call, const std::string& message) const {
  wire::LeaderRequest request;
  if (!parse(call, message, request))
    return;
  auto query = queue_query(request.name());
  query.limit = 1;
  ask_within_budget<range_answer>(
    store_->linearizable, callbacks_for(call),
    [call](const answer_origin& origin, const range_answer& queue) {
      if (queue.records.empty())
        finish_with_error(call, nobody_elected);
      else
        call->answer(leader_message(origin, queue.revision, *queue.records.front()));
    },
    std::move(query));
}

void etcd_service::observe(grpc_call call, const std::string& message) const {
  if (wire::LeaderRequest request; parse(call, message, request))
    as_user(call, [call, request](api_backend backend) {
      std::make_shared<election_observer>(std::move(backend), call, request.name(), leader_message)
        ->start();
    });
}

} // namespace kv
