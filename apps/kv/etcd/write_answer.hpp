#pragma once

#include "apps/kv/answer_origin.hpp"
#include "apps/kv/protocol/json_writer.hpp"
#include "apps/kv/store/operations.hpp"
#include "apps/kv/watch/watch_reply.hpp"

namespace kv {

// These functions write the store's answers as the JSON of etcd's response messages.
void write_header(json_writer& writer, const answer_origin& origin, int64_t revision);
std::string write_header_only(const answer_origin& origin, int64_t revision);
void write_record(json_writer& writer, std::string_view name, const record& entry);

std::string write(const answer_origin& origin, const range_answer& answer);
std::string write(const answer_origin& origin, const put_answer& answer);
std::string write(const answer_origin& origin, const erase_answer& answer);
std::string write(const answer_origin& origin, const transaction_answer& answer);
/// Formats a message of a watch stream, including the final newline.
std::string write_watch_line(const watch_reply& reply);

} // namespace kv
