#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/from_wire.hpp"
#include "apps/kv/grpc/to_wire.hpp"

namespace kv {

namespace {

constexpr auto as_message = [](const answer_origin& from, const auto& x) {
  return to_wire(from, x);
};

} // namespace

void etcd_service::range(grpc_call x, const std::string& message) const {
  wire::Range asked;
  if (!parse(x, message, asked))
    return;
  auto query = from_wire(asked);
  if (!query)
    return end_with(x, {400, 3, "etcdserver: invalid sort option"});
  forward_within_budget<range_answer>(asked.is_local() ? store_->own : store_->shared, x,
                                      as_message, *std::move(query));
}

void etcd_service::put(grpc_call x, const std::string& message) const {
  wire::Put asked;
  if (!parse(x, message, asked))
    return;
  if (asked.wants_previous())
    forward_within_budget<put_answer>(store_->shared, x, as_message, from_wire(asked));
  else
    forward<put_answer>(store_->shared, x, as_message, from_wire(asked));
}

void etcd_service::erase(grpc_call x, const std::string& message) const {
  if (wire::Erase asked; parse(x, message, asked))
    forward_within_budget<erase_answer>(store_->shared, x, as_message, from_wire(asked));
}

void etcd_service::run(grpc_call x, const std::string& message) const {
  wire::Transaction asked;
  if (!parse(x, message, asked))
    return;
  if (has_too_many_parts(asked))
    return end_with(x, refusal_of(fault::too_many_operations));
  auto request = from_wire(asked);
  if (!request)
    return end_with(x, unreadable_request);
  forward_within_budget<transaction_answer>(store_->shared, x, as_message, *std::move(request));
}

void etcd_service::compact(grpc_call x, const std::string& message) const {
  if (wire::Compact asked; parse(x, message, asked))
    ask_compaction(
      asked.revision(), asked.is_physical(),
      [x](const answer_origin& from, int64_t newest) { x->answer(header_to_wire(from, newest)); },
      requester_of(x).refuse);
}

} // namespace kv
