#pragma once

// The bytes of etcd's messages for the store's answers.

#include "apps/kv/answer_origin.hpp"
#include "apps/kv/store/operations.hpp"
#include "apps/kv/watch/watch_reply.hpp"

#include <etcd.pb.h>

namespace kv {

void fill_header(wire::Header& to, const answer_origin& from, int64_t revision);

std::string header_to_wire(const answer_origin& from, int64_t revision);
/// For the calls whose answer has nothing but a header.
inline constexpr auto as_header = [](const answer_origin& from, const auto& x) {
  return header_to_wire(from, x.revision);
};
std::string to_wire(const answer_origin& from, const range_answer& x);
std::string to_wire(const answer_origin& from, const put_answer& x);
std::string to_wire(const answer_origin& from, const erase_answer& x);
std::string to_wire(const answer_origin& from, const transaction_answer& x);
std::string to_wire(const watch_reply& x);

} // namespace kv
