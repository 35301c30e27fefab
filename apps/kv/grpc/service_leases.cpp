#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/to_wire.hpp"

#include <algorithm>
#include <mutex>

namespace kv {

namespace {

wire::LeaseResponse lease_message(const answer_origin& origin, const lease_answer& answer) {
  wire::LeaseResponse response;
  fill_header(*response.mutable_header(), origin, answer.revision);
  response.set_id(answer.id);
  response.set_ttl(answer.ttl_s);
  return response;
}

/// One LeaseKeepAlive stream. A client renews all its leases on one stream, so many renewals may be
/// in flight.
class keep_alive_stream : public std::enable_shared_from_this<keep_alive_stream>,
                          private api_backend {
public:
  /// The renewals are made in the name of `user`, and count as uses of the token of `client`.
  keep_alive_stream(const api_backend& client, credentials user, rpc::call_ptr call)
    : api_backend{client.acting_for(std::move(user))}, client_{client}, call_{std::move(call)} {}

  void read_next() {
    call_->read([self = shared_from_this()](const std::optional<std::string>& message) {
      if (!message)
        self->on_end_of_requests();
      else if (wire::LeaseRequest request; parse(self->call_, *message, request))
        self->renew(request.id());
    });
  }

private:
  static constexpr size_t in_flight_max = 256;

  void renew(int64_t id) {
    std::unique_lock guard{mutex_};
    const bool has_room = ++in_flight_ < in_flight_max;
    guard.unlock();
    client_.report_token_use();
    ask<lease_answer>(
      store_->linearizable,
      [self = shared_from_this()](const answer_origin& origin, lease_answer& answer) {
        self->send_answer(origin, answer);
      },
      [call = call_](const api_error& error) { finish_with_error(call, error); }, renew_atom_v, id);
    if (has_room)
      read_next();
  }

  void send_answer(const answer_origin& origin, lease_answer& answer) {
    // 0 tells the client that the lease has expired.
    answer.ttl_s = std::max<int64_t>(answer.ttl_s, 0);
    call_->write(lease_message(origin, answer).SerializeAsString());
    std::unique_lock guard{mutex_};
    const bool was_full = in_flight_-- == in_flight_max;
    finish_if_done();
    guard.unlock();
    if (was_full)
      read_next();
  }

  void on_end_of_requests() {
    const std::lock_guard guard{mutex_};
    has_all_requests_ = true;
    finish_if_done();
  }

  void finish_if_done() {
    if (has_all_requests_ && in_flight_ == 0)
      call_->finish(0, {});
  }

  const api_backend client_;
  const rpc::call_ptr call_;
  std::mutex mutex_; ///< Guards the members below.
  size_t in_flight_ = 0;
  bool has_all_requests_ = false; ///< Whether the client has closed its side of the stream.
};

} // namespace

void etcd_service::grant(grpc_call call, const std::string& message) const {
  if (wire::LeaseGrantRequest request; parse(call, message, request))
    forward<lease_answer>(
      store_->linearizable, call,
      [](const answer_origin& origin, const lease_answer& answer) {
        return lease_message(origin, answer).SerializeAsString();
      },
      grant_atom_v, request.id(), request.ttl());
}

void etcd_service::revoke(grpc_call call, const std::string& message) const {
  if (wire::LeaseRequest request; parse(call, message, request))
    forward<lease_answer>(store_->linearizable, call, as_header, revoke_atom_v, request.id());
}

void etcd_service::keep_alive(grpc_call call) const {
  const auto open = [self = *this, call](std::string user) {
    std::make_shared<keep_alive_stream>(self, credentials{.user = std::move(user)}, call)
      ->read_next();
  };
  if (settings().has_open_renewals)
    return open(std::string{root_name}); // This user exists while authentication is on.
  if (caller().token_digest.empty())
    return open(caller().user);
  // The stream keeps its user when the token expires.
  ask_access(
    store_->linearizable, {access_query::kind::any_user},
    [open](const answer_origin&, const access_answer& answer) { open(answer.caller); },
    error_callback_for(call));
}

void etcd_service::time_to_live(grpc_call call, const std::string& message) const {
  wire::LeaseRequest request;
  if (!parse(call, message, request))
    return;
  const auto encode = [wants_keys = request.keys()](const answer_origin& origin,
                                                    const lease_answer& answer) {
    auto response = lease_message(origin, answer);
    response.set_grantedttl(answer.granted_s);
    if (wants_keys)
      response.mutable_keys()->Add(answer.keys.begin(), answer.keys.end());
    return response.SerializeAsString();
  };
  const auto& route = store_->linearizable;
  if (request.keys())
    forward_within_budget<lease_answer>(route, call, encode, lease_atom_v, request.id());
  else // With a budget of 0 bytes, the store leaves the keys out.
    forward<lease_answer>(route, call, encode, within_atom_v, uint64_t{0}, lease_atom_v,
                          request.id());
}

void etcd_service::leases(grpc_call call, const std::string& /*message*/) const {
  forward_within_budget<leases_answer>(
    store_->local, call,
    [](const answer_origin& origin, const leases_answer& answer) {
      wire::LeaseLeasesResponse response;
      fill_header(*response.mutable_header(), origin, answer.revision);
      for (const auto id : answer.ids)
        response.add_leases()->set_id(id);
      return response.SerializeAsString();
    },
    leases_atom_v);
}

} // namespace kv
