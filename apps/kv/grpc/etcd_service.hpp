#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/grpc/call.hpp"

namespace kv {

/// Returns the callbacks for a call, which send errors as a gRPC status.
client_callbacks callbacks_for(const rpc::call_ptr& call);

/// Routes and handles etcd's v3 API over gRPC. Thread-safe. It must outlive the gRPC server.
class etcd_service : public api_backend {
public:
  explicit etcd_service(const api_backend& backend) : api_backend{backend} {}

  void serve(const rpc::call_ptr& call) const;

private:
  using grpc_call = const rpc::call_ptr&;
  /// Handles a unary call.
  using handler_type = void (etcd_service::*)(grpc_call, const std::string&) const;

  static handler_type find_handler(std::string_view name);

  // service_keys.cpp
  void range(grpc_call call, const std::string& message) const;
  void put(grpc_call call, const std::string& message) const;
  void erase(grpc_call call, const std::string& message) const;
  void txn(grpc_call call, const std::string& message) const;
  void compact(grpc_call call, const std::string& message) const;

  // service_watch.cpp
  void watch(grpc_call call) const;

  // service_leases.cpp
  void grant(grpc_call call, const std::string& message) const;
  void revoke(grpc_call call, const std::string& message) const;
  void keep_alive(grpc_call call) const;
  void time_to_live(grpc_call call, const std::string& message) const;
  void leases(grpc_call call, const std::string& message) const;

  // service_cluster.cpp
  void members(grpc_call call, const std::string& message) const;
  void status(grpc_call call, const std::string& message) const;
  void alarm(grpc_call call, const std::string& message) const;
  void defragment(grpc_call call, const std::string& message) const;
  void header_only(grpc_call call, const std::string& message) const;
  void authenticate(grpc_call call, const std::string& message) const;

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

inline constexpr api_error malformed_request{400, 3, "caucus-kv can't read this request"};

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
