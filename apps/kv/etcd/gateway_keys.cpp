#include "apps/kv/etcd/gateway.hpp"
#include "apps/kv/etcd/read_request.hpp"

namespace kv {

namespace {

constexpr auto write_answer = [](const answer_origin& origin, const auto& answer) {
  return write(origin, answer);
};

} // namespace

bool etcd_gateway::check_size(http_exchange exchange) const {
  // Almost all of a large request is base64, in which 4 characters stand for 3 bytes.
  const bool fits = exchange->asked().body.size() / 4 * 3 <= settings().request_bytes_max;
  if (!fits)
    exchange->answer(error_response(too_large));
  return fits;
}

void etcd_gateway::range(http_exchange exchange, const json& body) const {
  std::string error;
  auto query = read_range(body, error);
  const bool is_serializable = json_fields{body, error}.flag("serializable");
  if (check_parsed(exchange, error) && check_size(exchange))
    forward_within_budget<range_answer>(is_serializable ? store_->local : store_->linearizable,
                                        exchange, write_answer, std::move(query));
}

void etcd_gateway::put(http_exchange exchange, const json& body) const {
  std::string error;
  auto request = read_put(body, error);
  if (!check_parsed(exchange, error) || !check_size(exchange))
    return;
  if (request.wants_previous)
    forward_within_budget<put_answer>(store_->linearizable, exchange, write_answer,
                                      std::move(request));
  else
    forward<put_answer>(store_->linearizable, exchange, write_answer, std::move(request));
}

void etcd_gateway::erase(http_exchange exchange, const json& body) const {
  std::string error;
  auto request = read_erase(body, error);
  if (check_parsed(exchange, error) && check_size(exchange))
    forward_within_budget<erase_answer>(store_->linearizable, exchange, write_answer,
                                        std::move(request));
}

void etcd_gateway::txn(http_exchange exchange, const json& body) const {
  std::string error;
  auto request = read_transaction(body, error);
  if (!check_parsed(exchange, error) || !check_size(exchange))
    return;
  if (const auto refusal = check_lists(request, settings().transaction_operations_max);
      refusal != store_error::none)
    return exchange->answer(error_response(to_api_error(refusal)));
  forward_within_budget<transaction_answer>(store_->linearizable, exchange, write_answer,
                                            std::move(request));
}

void etcd_gateway::compact(http_exchange exchange, const json& body) const {
  std::string error;
  const json_fields fields{body, error};
  const auto revision = fields.number("revision");
  const bool is_physical = fields.flag("physical");
  if (check_parsed(exchange, error))
    ask_compaction(
      revision, is_physical,
      [exchange](const answer_origin& origin, int64_t current_revision) {
        exchange->answer({.body = write_header_only(origin, current_revision)});
      },
      callbacks_for(exchange).refuse);
}

} // namespace kv
