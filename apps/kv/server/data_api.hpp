#pragma once

#include "apps/kv/etcd/front.hpp"
#include "apps/kv/server/precondition.hpp"
#include "transport/http/exchange.hpp"

namespace kv {

/// `/v1/data`, for those who only want to keep a value under a key:
///
///     POST   /v1/data      {"k": "a", "v": "1"}
///     PUT    /v1/data/KEY  the value's bytes
///     GET    /v1/data/KEY  {"k": "a", "v": "1"}, or with ?raw the value's bytes
///     DELETE /v1/data/KEY
class data_api : private etcd_front {
public:
  explicit data_api(const etcd_front& store) : etcd_front{store} {}

  /// @returns false if the path isn't one of these: nothing has happened then.
  bool serve(const caucus::http::exchange_ptr& x) const;
  /// Refuses the exchange in the words of this API.
  static std::function<void(const refusal&)> refuser(const caucus::http::exchange_ptr& x);

private:
  using http_exchange = const caucus::http::exchange_ptr&;

  void get(http_exchange x, std::string key, const precondition& wanted, bool is_raw) const;
  void put(http_exchange x, const std::string& key, std::string value,
           const precondition& wanted) const;
  void post(http_exchange x, const precondition& wanted) const;
  void erase(http_exchange x, const std::string& key, const precondition& wanted) const;
  void write_if(http_exchange x, const std::string& key, operation what,
                const precondition& wanted) const;
};

} // namespace kv
