#pragma once

#include "apps/kv/answer_origin.hpp"
#include "apps/kv/etcd/json_text.hpp"
#include "apps/kv/store/operations.hpp"
#include "apps/kv/watch/watch_reply.hpp"

namespace kv {

void write_header(json_text& to, const answer_origin& from, int64_t revision);
std::string write_header_alone(const answer_origin& from, int64_t revision);
void write_record(json_text& to, std::string_view name, const record& x);

std::string write(const answer_origin& from, const range_answer& x);
std::string write(const answer_origin& from, const put_answer& x);
std::string write(const answer_origin& from, const erase_answer& x);
std::string write(const answer_origin& from, const transaction_answer& x);
/// Each message is a line of the stream.
std::string write_line(const watch_reply& x);

} // namespace kv
