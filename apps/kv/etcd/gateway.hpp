#pragma once

#include "apps/kv/etcd/front.hpp"
#include "apps/kv/etcd/json_fields.hpp"
#include "apps/kv/etcd/write_answer.hpp"
#include "transport/http/exchange.hpp"

namespace kv {

/// The client of the exchange. It is refused in etcd's words.
requester requester_of(const caucus::http::exchange_ptr& x);

/// Whether the client wants no service of a node without a leader.
inline bool wants_leader(const caucus::http::exchange& x) {
  return x.header("Grpc-Metadata-hasleader") == "true";
}

/// etcd's v3 API as JSON over HTTP: what each path does. Any thread.
class etcd_gateway : public etcd_front {
public:
  explicit etcd_gateway(const etcd_front& store) : etcd_front{store} {}

  /// @returns false if the path isn't etcd's: nothing has happened then.
  bool serve(const caucus::http::exchange_ptr& x) const;

private:
  using http_exchange = const caucus::http::exchange_ptr&;
  using method = void (etcd_gateway::*)(http_exchange, const json&) const;

  static method find(std::string_view path);
  void serve_about(http_exchange x) const;
  void serve_health(http_exchange x) const;

  // gateway_keys.cpp
  void range(http_exchange x, const json& body) const;
  void put(http_exchange x, const json& body) const;
  void erase(http_exchange x, const json& body) const;
  void run(http_exchange x, const json& body) const;
  void compact(http_exchange x, const json& body) const;

  // gateway_watch.cpp
  void watch(http_exchange x, const json& body) const;

  // gateway_leases.cpp
  void grant(http_exchange x, const json& body) const;
  void revoke(http_exchange x, const json& body) const;
  void keep_alive(http_exchange x, const json& body) const;
  void time_to_live(http_exchange x, const json& body) const;
  void leases(http_exchange x, const json& body) const;

  // gateway_cluster.cpp
  void members(http_exchange x, const json& body) const;
  void status(http_exchange x, const json& body) const;
  void alarm(http_exchange x, const json& body) const;
  void defragment(http_exchange x, const json& body) const;
  void header(http_exchange x, const json& body) const;
  void no_member(http_exchange x, const json& body) const;
  void no_passwords(http_exchange x, const json& body) const;
  void unknown(http_exchange x, const json& body) const;

  /// Asks the store, and answers with what `write` makes of it.
  template <class Answer, class Write, class... Request>
  void forward(const store_caller& to, http_exchange x, const Write& write,
               Request... request) const;
  /// The same if the answer may be large.
  template <class Answer, class Write, class... Request>
  void forward_within_budget(const store_caller& to, http_exchange x, const Write& write,
                             Request... request) const {
    ask_within_budget<Answer>(
      to, requester_of(x),
      [x, write](const answer_origin& from, Answer& got) { x->answer({.body = write(from, got)}); },
      std::move(request)...);
  }
};

/// @returns whether the request was read; else it is refused with what is wrong.
bool check(const caucus::http::exchange_ptr& x, const std::string& wrong);

template <class Answer, class Write, class... Request>
void etcd_gateway::forward(const store_caller& to, http_exchange x, const Write& write,
                           Request... request) const {
  ask<Answer>(
    to,
    [x, write](const answer_origin& from, Answer& got) { x->answer({.body = write(from, got)}); },
    [x](const refusal& why) { x->answer(answer_of(why)); }, std::move(request)...);
}

} // namespace kv
