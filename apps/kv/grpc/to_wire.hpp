#pragma once

// Serializes the store's answers as etcd's protobuf messages.

#include "apps/kv/answer_origin.hpp"
#include "apps/kv/store/operations.hpp"
#include "apps/kv/watch/watch_reply.hpp"

#include <etcd.pb.h>

namespace kv {

void fill_header(wire::ResponseHeader& message, const answer_origin& origin, int64_t revision);
void fill_record(wire::KeyValue& message, const record& entry);

std::string header_to_wire(const answer_origin& origin, int64_t revision);
/// An encoder for the calls whose response has only a header.
inline constexpr auto as_header = [](const answer_origin& origin, const auto& answer) {
  return header_to_wire(origin, answer.revision);
};
std::string to_wire(const answer_origin& origin, const range_answer& answer);
std::string to_wire(const answer_origin& origin, const put_answer& answer);
std::string to_wire(const answer_origin& origin, const erase_answer& answer);
std::string to_wire(const answer_origin& origin, const transaction_answer& answer);
std::string to_wire(const watch_reply& reply);

} // namespace kv
