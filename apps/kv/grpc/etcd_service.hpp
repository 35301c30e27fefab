#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/protocol/call.hpp"

#include <google/protobuf/message.h>

namespace kv {

/// Returns a callback that ends the call with an error.
api_backend::error_callback error_callback_for(const rpc::call_ptr& call);
client_callbacks callbacks_for(const rpc::call_ptr& call);

/// The credentials that came with a call.
credentials credentials_of(const rpc::call& call);

/// Routes and handles etcd's v3 API, for one caller. Thread-safe.
class etcd_service : public api_backend {
public:
  using grpc_call = const rpc::call_ptr&;
  /// Handles a call that has one request.
  using handler_type = void (etcd_service::*)(grpc_call, const std::string&) const;

  enum class call_type : uint8_t { unary, server_stream, bidi_stream };
  struct method {
    std::string name;     ///< In the form `/package.Service/Method`.
    handler_type handler; ///< Null for the two calls with a stream of requests.
    call_type type;
    std::string_view path; ///< In the JSON gateway, below `/v3/`.
    const google::protobuf::Descriptor* request;
    const google::protobuf::Descriptor* response;
  };

  explicit etcd_service(api_backend backend) : api_backend{std::move(backend)} {}

  /// All calls of the API.
  static const std::vector<method>& methods();
  /// These two return null if there is no such call.
  static const method* find_method(std::string_view name);
  static const method* find_gateway_method(std::string_view path);

  void serve(const rpc::call_ptr& call) const;

private:
  // service_methods.cpp
  static std::vector<method> data_methods();
  static std::vector<method> cluster_methods();
  static std::vector<method> auth_methods();

  // service_keys.cpp
  void range(grpc_call call, const std::string& message) const;
  void put(grpc_call call, const std::string& message) const;
  void erase(grpc_call call, const std::string& message) const;
  void txn(grpc_call call, const std::string& message) const;
  void compact(grpc_call call, const std::string& message) const;
  /// Responds with a header once this node has freed all compacted revisions.
  void answer_once_freed(grpc_call call) const;

  // service_watch.cpp
  void watch(grpc_call call) const;

  // service_leases.cpp
  void grant(grpc_call call, const std::string& message) const;
  void revoke(grpc_call call, const std::string& message) const;
  void keep_alive(grpc_call call) const;
  void time_to_live(grpc_call call, const std::string& message) const;
  void leases(grpc_call call, const std::string& message) const;

  // service_members.cpp
  void members(grpc_call call, const std::string& message) const;
  void add_member(grpc_call call, const std::string& message) const;
  void remove_member(grpc_call call, const std::string& message) const;
  void update_member(grpc_call call, const std::string& message) const;
  void promote_member(grpc_call call, const std::string& message) const;
  void move_leader(grpc_call call, const std::string& message) const;

  // service_maintenance.cpp
  void status(grpc_call call, const std::string& message) const;
  void alarm(grpc_call call, const std::string& message) const;
  void defragment(grpc_call call, const std::string& message) const;
  void hash(grpc_call call, const std::string& message) const;
  void snapshot(grpc_call call, const std::string& message) const;
  void list_alarms(grpc_call call, alarm_type wanted) const;
  void change_alarm(grpc_call call, const alarm_change& change, const answer_origin& origin,
                    const store_about& about) const;

  // service_auth.cpp
  void authenticate(grpc_call call, const std::string& message) const;
  void auth_status(grpc_call call, const std::string& message) const;
  void list_users(grpc_call call, const std::string& message) const;
  void list_roles(grpc_call call, const std::string& message) const;
  void get_user(grpc_call call, const std::string& message) const;
  void get_role(grpc_call call, const std::string& message) const;
  void enable_auth(grpc_call call, const std::string& message) const;
  void disable_auth(grpc_call call, const std::string& message) const;
  void add_user(grpc_call call, const std::string& message) const;
  void delete_user(grpc_call call, const std::string& message) const;
  void change_password(grpc_call call, const std::string& message) const;
  void grant_role(grpc_call call, const std::string& message) const;
  void revoke_role(grpc_call call, const std::string& message) const;
  void add_role(grpc_call call, const std::string& message) const;
  void delete_role(grpc_call call, const std::string& message) const;
  void grant_permission(grpc_call call, const std::string& message) const;
  void revoke_permission(grpc_call call, const std::string& message) const;
  void change_access(grpc_call call, access_change change) const;
  /// Like `change_access`, after it has put the hash of the password into the change.
  void change_access_with_password(grpc_call call, access_change change,
                                   std::string password) const;
  void log_in(grpc_call call, const std::string& user, const std::string& password_hash) const;

  // service_locks.cpp
  /// Calls `proceed` with a backend that acts for the caller's user instead of its token.
  void as_user(grpc_call call, const std::function<void(api_backend)>& proceed) const;
  void lock(grpc_call call, const std::string& message) const;
  void unlock(grpc_call call, const std::string& message) const;
  void campaign(grpc_call call, const std::string& message) const;
  void proclaim(grpc_call call, const std::string& message) const;
  void resign(grpc_call call, const std::string& message) const;
  void leader(grpc_call call, const std::string& message) const;
  void observe(grpc_call call, const std::string& message) const;

  /// Sends a request to the store, and responds with the message that `encode` makes of the answer.
  template <class Answer, class Encoder, class... Request>
  void forward(const store_caller& caller, grpc_call call, const Encoder& encode,
               Request... request) const;
  /// Like `forward`, for a request whose answer may be large.
  template <class Answer, class Encoder, class... Request>
  void forward_within_budget(const store_caller& caller, grpc_call call, const Encoder& encode,
                             Request... request) const {
    ask_within_budget<Answer>(
      caller, callbacks_for(call),
      [call, encode](const answer_origin& origin, Answer& result) {
        call->answer(encode(origin, result));
      },
      std::move(request)...);
  }
};

inline constexpr api_error malformed_request{3, "caucus-kv can't read this request"};

inline void finish_with_error(const rpc::call_ptr& call, const api_error& error) {
  call->finish(error.code, error.text);
}

/// Whether the client has asked for an error if the node has no leader.
inline bool wants_leader(const rpc::call& call) { return call.metadata("hasleader") == "true"; }

/// Parses a request. If it is malformed, ends the call with an error and returns false.
template <class Message>
bool parse(const rpc::call_ptr& call, const std::string& bytes, Message& message) {
  const bool is_parsed = message.ParseFromString(bytes);
  if (!is_parsed)
    finish_with_error(call, malformed_request);
  return is_parsed;
}

template <class Answer, class Encoder, class... Request>
void etcd_service::forward(const store_caller& caller, grpc_call call, const Encoder& encode,
                           Request... request) const {
  ask<Answer>(
    caller,
    [call, encode](const answer_origin& origin, Answer& result) {
      call->answer(encode(origin, result));
    },
    [call](const api_error& error) { finish_with_error(call, error); }, std::move(request)...);
}

} // namespace kv
