#include "apps/kv/etcd/gateway.hpp"
#include "apps/kv/etcd/read_request.hpp"

namespace kv {

namespace {

constexpr auto write_answer = [](const answer_origin& from, const auto& x) {
  return write(from, x);
};

bool check_size(const caucus::http::exchange_ptr& x) {
  // Nearly all of a large request is base64.
  const bool fits = x->asked().body.size() / 4 * 3 <= request_bytes_max;
  if (!fits)
    x->answer(answer_of(too_large));
  return fits;
}

} // namespace

void etcd_gateway::range(http_exchange x, const json& body) const {
  std::string wrong;
  auto query = read_range(body, wrong);
  const bool is_own = json_fields{body, wrong}.flag("serializable");
  if (check(x, wrong))
    forward_within_budget<range_answer>(is_own ? store_->own : store_->shared, x, write_answer,
                                        std::move(query));
}

void etcd_gateway::put(http_exchange x, const json& body) const {
  std::string wrong;
  auto request = read_put(body, wrong);
  if (!check(x, wrong) || !check_size(x))
    return;
  if (request.wants_previous)
    forward_within_budget<put_answer>(store_->shared, x, write_answer, std::move(request));
  else
    forward<put_answer>(store_->shared, x, write_answer, std::move(request));
}

void etcd_gateway::erase(http_exchange x, const json& body) const {
  std::string wrong;
  auto request = read_erase(body, wrong);
  if (check(x, wrong))
    forward_within_budget<erase_answer>(store_->shared, x, write_answer, std::move(request));
}

void etcd_gateway::run(http_exchange x, const json& body) const {
  std::string wrong;
  auto request = read_transaction(body, wrong);
  if (check(x, wrong) && check_size(x))
    forward_within_budget<transaction_answer>(store_->shared, x, write_answer, std::move(request));
}

void etcd_gateway::compact(http_exchange x, const json& body) const {
  std::string wrong;
  const json_fields fields{body, wrong};
  const auto revision = fields.number("revision");
  const bool is_physical = fields.flag("physical");
  if (check(x, wrong))
    ask_compaction(
      revision, is_physical,
      [x](const answer_origin& from, int64_t newest) {
        x->answer({.body = write_header_alone(from, newest)});
      },
      requester_of(x).refuse);
}

} // namespace kv
