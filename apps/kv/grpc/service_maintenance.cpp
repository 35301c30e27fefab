#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/snapshot_sender.hpp"
#include "apps/kv/grpc/to_wire.hpp"
#include "apps/kv/store/key_hash.hpp"

#include <management.pb.h>

#include <algorithm>

namespace kv {

namespace {

wire::AlarmType alarm_to_wire(alarm_type type) { return static_cast<wire::AlarmType>(type); }

std::string status_message(const answer_origin& origin, const cluster_view& cluster,
                           const store_about& about) {
  wire::StatusResponse response;
  fill_header(*response.mutable_header(), origin, about.revision);
  response.set_version(std::string{api_version});
  response.set_storageversion(std::string{api_minor_version});
  response.set_dbsize(database_bytes(about));
  response.set_dbsizeinuse(about.bytes);
  response.set_dbsizequota(about.limits.bytes_max);
  response.set_leader(cluster.leader());
  response.set_raftindex(cluster.commit());
  response.set_raftterm(origin.term);
  response.set_raftappliedindex(response.raftindex());
  response.set_islearner(cluster.is_learner());
  if (response.leader() == 0)
    response.add_errors(std::string{no_leader.text});
  for (const auto& [member, type] : about.active_alarms(origin.member))
    response.add_errors("memberID:" + std::to_string(member)
                        + " alarm:" + wire::AlarmType_Name(alarm_to_wire(type)) + " ");
  return response.SerializeAsString();
}

std::string alarms_message(const answer_origin& origin, int64_t revision,
                           const std::vector<raised_alarm>& alarms) {
  wire::AlarmResponse response;
  fill_header(*response.mutable_header(), origin, revision);
  for (const auto& [member, type] : alarms) {
    auto& listed = *response.add_alarms();
    listed.set_memberid(member);
    listed.set_alarm(alarm_to_wire(type));
  }
  return response.SerializeAsString();
}

} // namespace

void etcd_service::status(grpc_call call, const std::string& /*message*/) const {
  forward<store_about>(
    store_->local, call,
    [cluster = cluster_](const answer_origin& origin, const store_about& about) {
      return status_message(origin, *cluster, about);
    },
    about_atom_v);
}

void etcd_service::alarm(grpc_call call, const std::string& message) const {
  wire::AlarmRequest request;
  if (!parse(call, message, request))
    return;
  if (!wire::AlarmRequest::Action_IsValid(request.action())
      || !wire::AlarmType_IsValid(request.alarm()))
    return finish_with_error(call, malformed_request);
  const alarm_change change{{request.memberid(), static_cast<alarm_type>(request.alarm())},
                            request.action() == wire::AlarmRequest::ACTIVATE};
  if (request.action() == wire::AlarmRequest::GET)
    return list_alarms(call, change.alarm.type);
  const auto refuse = error_callback_for(call);
  const auto on_about = [self = *this, call, change](const answer_origin& origin,
                                                     const store_about& about) {
    self.change_alarm(call, change, origin, about);
  };
  require_root(
    [self = *this, on_about, refuse] {
      self.ask<store_about>(self.store_->local, on_about, refuse, about_atom_v);
    },
    refuse);
}

void etcd_service::list_alarms(grpc_call call, alarm_type wanted) const {
  const auto encode = [wanted](const answer_origin& origin, const store_about& about) {
    auto alarms = about.active_alarms(origin.member);
    std::erase_if(alarms, [wanted](const raised_alarm& raised) {
      return wanted != alarm_type::none && raised.type != wanted;
    });
    return alarms_message(origin, about.revision, alarms);
  };
  // With a leader, a linearizable read lets this node see an alarm that another has just raised.
  ask_access(
    cluster_->leader() == 0 ? store_->local : store_->linearizable, {access_query::kind::any_user},
    [self = *this, call, encode](const answer_origin&, const access_answer&) {
      self.forward<store_about>(self.store_->local, call, encode, about_atom_v);
    },
    error_callback_for(call));
}

void etcd_service::change_alarm(grpc_call call, const alarm_change& change,
                                const answer_origin& origin, const store_about& about) const {
  const bool was_raised = std::count(about.alarms.begin(), about.alarms.end(), change.alarm) > 0;
  if (!change.is_raised && !was_raised && about.is_full()
      && change.alarm.type != alarm_type::corrupt)
    return finish_with_error(call, to_api_error(store_error::no_space));
  if (change.alarm.type == alarm_type::none || (!change.is_raised && !was_raised))
    return call->answer(alarms_message(origin, about.revision, {}));
  forward<change_answer>(
    store_->linearizable, call,
    [change](const answer_origin& later_origin, const change_answer& answer) {
      return alarms_message(later_origin, answer.revision, {change.alarm});
    },
    caller(), change);
}

void etcd_service::defragment(grpc_call call, const std::string& /*message*/) const {
  require_root([self = *this, call] { self.answer_once_freed(call); }, error_callback_for(call));
}

void etcd_service::hash(grpc_call call, const std::string& message) const {
  wire::HashRequest request;
  if (!parse(call, message, request))
    return;
  const bool is_of_keys = call->method().ends_with("KV");
  const auto compute = [call, is_of_keys, wanted = is_of_keys ? request.revision() : 0](
                         const answer_origin& origin, const state_copy& copy) {
    const auto& keys = copy.content.keys();
    if (const auto error = keys.check_revision(wanted); error != store_error::none)
      return finish_with_error(call, to_api_error(error));
    const auto revision = wanted > 0 ? wanted : keys.revision();
    wire::HashResponse response;
    fill_header(*response.mutable_header(), origin, keys.revision());
    response.set_hash(hash_of_keys(keys, revision));
    if (is_of_keys) {
      response.set_compact_revision(keys.compacted() > 0 ? keys.compacted() : -1);
      response.set_hash_revision(revision);
    }
    call->answer(response.SerializeAsString());
  };
  with_state_copy(compute, error_callback_for(call));
}

void etcd_service::snapshot(grpc_call call, const std::string& /*message*/) const {
  const std::shared_ptr<background_worker> worker{services_, &services_->maintenance};
  with_state_copy(
    [call, worker](const answer_origin& origin, const state_copy& state) {
      send_snapshot(call, origin, state, worker);
    },
    error_callback_for(call));
}

} // namespace kv
