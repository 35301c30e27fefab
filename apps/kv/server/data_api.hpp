#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/server/precondition.hpp"
#include "transport/http/exchange.hpp"

namespace kv {

/// `/v1/data`, a simple API for clients that only need to store values under keys:
///
///     POST   /v1/data      {"k": "a", "v": "1"}
///     PUT    /v1/data/KEY  the value's bytes
///     GET    /v1/data/KEY  {"k": "a", "v": "1"}, or with ?raw the value's bytes
///     DELETE /v1/data/KEY
class data_api : private api_backend {
public:
  explicit data_api(api_backend backend) : api_backend{std::move(backend)} {}

  /// @returns false, without touching the exchange, if the path isn't part of this API.
  bool serve(const caucus::http::exchange_ptr& exchange) const;
  /// Returns a callback that sends an error in the format and wording of this API.
  static std::function<void(const api_error&)>
  error_callback_for(const caucus::http::exchange_ptr& exchange);

private:
  using http_exchange = const caucus::http::exchange_ptr&;

  void get(http_exchange exchange, std::string key, const precondition& required,
           bool is_raw) const;
  void put(http_exchange exchange, const std::string& key, std::string value,
           const precondition& required) const;
  void post(http_exchange exchange, const precondition& required) const;
  void erase(http_exchange exchange, const std::string& key, const precondition& required) const;
  void write_if(http_exchange exchange, const std::string& key, operation op,
                const precondition& required) const;
};

} // namespace kv
