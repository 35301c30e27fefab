#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/members/client_gate.hpp"
#include "transport/http/exchange.hpp"

namespace kv {

/// etcd's pages `/health`, `/livez`, `/readyz` and `/version`, which need no credentials.
/// Thread-safe.
class health_pages : private api_backend {
public:
  /// Says why security files can't be loaded again, or returns an empty string.
  using problem_source = std::function<std::string()>;

  health_pages(api_backend backend, std::shared_ptr<const client_gate> gate,
               problem_source file_problems)
    : api_backend{std::move(backend)},
      gate_{std::move(gate)},
      file_problems_{std::move(file_problems)} {}

  /// @returns false, without touching the exchange, for any other path.
  bool serve(const caucus::http::exchange_ptr& exchange) const;

private:
  void serve_health(const caucus::http::exchange_ptr& exchange) const;
  void serve_probe(const caucus::http::exchange_ptr& exchange,
                   const std::vector<std::string_view>& checks) const;

  std::shared_ptr<const client_gate> gate_;
  problem_source file_problems_;
};

} // namespace kv
