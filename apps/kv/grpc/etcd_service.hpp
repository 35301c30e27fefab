#pragma once

#include "apps/kv/etcd/front.hpp"
#include "apps/kv/grpc/call.hpp"

namespace kv {

/// The client of the call.
requester requester_of(const rpc::call_ptr& x);

/// etcd's v3 API over gRPC: what each method does. Any thread. It outlives the server.
class etcd_service : public etcd_front {
public:
  explicit etcd_service(const etcd_front& store) : etcd_front{store} {}

  void serve(const rpc::call_ptr& x) const;

private:
  using grpc_call = const rpc::call_ptr&;
  /// Of a call with one request.
  using method = void (etcd_service::*)(grpc_call, const std::string&) const;

  static method find(std::string_view name);

  // service_keys.cpp
  void range(grpc_call x, const std::string& message) const;
  void put(grpc_call x, const std::string& message) const;
  void erase(grpc_call x, const std::string& message) const;
  void run(grpc_call x, const std::string& message) const;
  void compact(grpc_call x, const std::string& message) const;

  // service_watch.cpp
  void watch(grpc_call x) const;

  // service_leases.cpp
  void grant(grpc_call x, const std::string& message) const;
  void revoke(grpc_call x, const std::string& message) const;
  void keep_alive(grpc_call x) const;
  void time_to_live(grpc_call x, const std::string& message) const;
  void leases(grpc_call x, const std::string& message) const;

  // service_cluster.cpp
  void members(grpc_call x, const std::string& message) const;
  void status(grpc_call x, const std::string& message) const;
  void alarm(grpc_call x, const std::string& message) const;
  void defragment(grpc_call x, const std::string& message) const;
  void header(grpc_call x, const std::string& message) const;
  void no_passwords(grpc_call x, const std::string& message) const;

  /// Asks the store, and answers with what `write` makes of it.
  template <class Answer, class Write, class... Request>
  void forward(const store_caller& to, grpc_call x, const Write& write, Request... request) const;
  /// The same if the answer may be large.
  template <class Answer, class Write, class... Request>
  void forward_within_budget(const store_caller& to, grpc_call x, const Write& write,
                             Request... request) const {
    ask_within_budget<Answer>(
      to, requester_of(x),
      [x, write](const answer_origin& from, Answer& got) { x->answer(write(from, got)); },
      std::move(request)...);
  }
};

inline constexpr refusal unreadable_request{400, 3, "caucus-kv can't read this request"};

inline void end_with(const rpc::call_ptr& x, const refusal& why) { x->finish(why.code, why.text); }

/// Whether the client wants no service of a node without a leader.
inline bool wants_leader(const rpc::call& x) { return x.metadata("hasleader") == "true"; }

/// @returns whether the message was read; else the call is refused.
template <class Message>
bool parse(const rpc::call_ptr& x, const std::string& bytes, Message& into) {
  const bool is_read = into.ParseFromString(bytes);
  if (!is_read)
    end_with(x, unreadable_request);
  return is_read;
}

template <class Answer, class Write, class... Request>
void etcd_service::forward(const store_caller& to, grpc_call x, const Write& write,
                           Request... request) const {
  ask<Answer>(
    to, [x, write](const answer_origin& from, Answer& got) { x->answer(write(from, got)); },
    [x](const refusal& why) { end_with(x, why); }, std::move(request)...);
}

} // namespace kv
