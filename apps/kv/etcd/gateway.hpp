#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/etcd/write_answer.hpp"
#include "apps/kv/protocol/json_fields.hpp"
#include "transport/http/exchange.hpp"

namespace kv {

/// Returns the callbacks for an exchange, which send errors in etcd's format.
client_callbacks callbacks_for(const caucus::http::exchange_ptr& exchange);

/// Whether the client has asked for an error if the node has no leader.
inline bool wants_leader(const caucus::http::exchange& exchange) {
  return exchange.header("Grpc-Metadata-hasleader") == "true";
}

/// Returns what follows `/v3/` or one of its older spellings, or nothing for any other path.
std::optional<std::string_view> gateway_path(std::string_view path);
/// Checks the method and parses the body of a call. Returns nothing if it has responded instead.
std::optional<json> read_gateway_body(const caucus::http::exchange_ptr& exchange,
                                      const cluster_view& cluster);

/// Handles etcd's calls for keys, watches and leases as JSON over HTTP. The other calls needn't be
/// fast, so `gateway_call` translates them to gRPC. Thread-safe.
class etcd_gateway : public api_backend {
public:
  explicit etcd_gateway(api_backend backend) : api_backend{std::move(backend)} {}

  /// `path` is from `gateway_path`. @returns false, without touching the exchange, for other calls.
  bool serve(const caucus::http::exchange_ptr& exchange, std::string_view path) const;

private:
  using http_exchange = const caucus::http::exchange_ptr&;
  using handler_type = void (etcd_gateway::*)(http_exchange, const json&) const;

  static handler_type find_handler(std::string_view path);

  // gateway_keys.cpp
  /// Responds with an error and returns false if the request is too large.
  [[nodiscard]] bool check_size(http_exchange exchange) const;
  void range(http_exchange exchange, const json& body) const;
  void put(http_exchange exchange, const json& body) const;
  void erase(http_exchange exchange, const json& body) const;
  void txn(http_exchange exchange, const json& body) const;
  void compact(http_exchange exchange, const json& body) const;

  // gateway_watch.cpp
  void watch(http_exchange exchange, const json& body) const;

  // gateway_leases.cpp
  void grant(http_exchange exchange, const json& body) const;
  void revoke(http_exchange exchange, const json& body) const;
  void keep_alive(http_exchange exchange, const json& body) const;
  void time_to_live(http_exchange exchange, const json& body) const;
  void leases(http_exchange exchange, const json& body) const;

  /// Sends a request to the store, and responds with the body that `encode` makes of the answer.
  template <class Answer, class Encoder, class... Request>
  void forward(const store_caller& caller, http_exchange exchange, const Encoder& encode,
               Request... request) const;
  /// Like `forward`, for a request whose answer may be large.
  template <class Answer, class Encoder, class... Request>
  void forward_within_budget(const store_caller& caller, http_exchange exchange,
                             const Encoder& encode, Request... request) const {
    ask_within_budget<Answer>(
      caller, callbacks_for(exchange),
      [exchange, encode](const answer_origin& origin, Answer& result) {
        exchange->answer({.body = encode(origin, result)});
      },
      std::move(request)...);
  }
};

/// Responds with status 400 if `error` isn't empty. @returns true if it is empty.
bool check_parsed(const caucus::http::exchange_ptr& exchange, const std::string& error);

template <class Answer, class Encoder, class... Request>
void etcd_gateway::forward(const store_caller& caller, http_exchange exchange,
                           const Encoder& encode, Request... request) const {
  ask<Answer>(
    caller,
    [exchange, encode](const answer_origin& origin, Answer& result) {
      exchange->answer({.body = encode(origin, result)});
    },
    [exchange](const api_error& error) { exchange->answer(error_response(error)); },
    std::move(request)...);
}

} // namespace kv
