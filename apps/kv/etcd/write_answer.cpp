#include "apps/kv/etcd/write_answer.hpp"

namespace kv {

namespace {

void write_records(json_writer& writer, std::string_view name,
                   const std::vector<record_ptr>& records) {
  if (records.empty())
    return;
  writer.begin(name, '[');
  for (const auto& entry : records)
    write_record(writer, {}, *entry);
  writer.end(']');
}

void write_fields(json_writer& writer, const range_answer& answer) {
  write_records(writer, "kvs", answer.records);
  writer.flag("more", answer.has_more);
  writer.number("count", answer.count);
}
void write_fields(json_writer& writer, const put_answer& answer) {
  if (answer.previous)
    write_record(writer, "prev_kv", *answer.previous);
}
void write_fields(json_writer& writer, const erase_answer& answer) {
  writer.number("deleted", answer.count);
  write_records(writer, "prev_kvs", answer.previous);
}

void write_fields(json_writer& writer, const transaction_answer& answer);

/// Within a transaction, an answer's header has only the revision.
template <class Answer>
void write_nested(json_writer& writer, std::string_view name, const Answer& answer) {
  writer.begin();
  writer.begin(name);
  writer.begin("header");
  writer.number("revision", answer.revision);
  writer.end();
  write_fields(writer, answer);
  writer.end();
  writer.end();
}

void write_operation(json_writer& writer, const operation_answer& answer) {
  using kind = enum operation::kind;
  switch (answer.kind) {
    case kind::range: return write_nested(writer, "response_range", answer.range);
    case kind::put: return write_nested(writer, "response_put", answer.put);
    case kind::erase: return write_nested(writer, "response_delete_range", answer.erase);
    case kind::transaction:
      writer.begin();
      writer.begin("response_txn");
      writer.begin("header"); // etcd leaves the header of a nested transaction empty.
      writer.end();
      write_fields(writer, answer.transaction);
      writer.end();
      writer.end();
      return;
    case kind::none: return;
  }
}

void write_fields(json_writer& writer, const transaction_answer& answer) {
  writer.flag("succeeded", answer.has_succeeded);
  if (answer.answers.empty())
    return;
  writer.begin("responses", '[');
  for (const auto& nested : answer.answers)
    write_operation(writer, nested);
  writer.end(']');
}

template <class Answer>
std::string write_top_level(const answer_origin& origin, const Answer& answer) {
  json_writer writer;
  writer.begin();
  write_header(writer, origin, answer.revision);
  write_fields(writer, answer);
  writer.end();
  return writer.take();
}

} // namespace

void write_header(json_writer& writer, const answer_origin& origin, int64_t revision) {
  writer.begin("header");
  writer.id("cluster_id", origin.cluster);
  writer.id("member_id", origin.member);
  writer.number("revision", revision);
  writer.id("raft_term", origin.term);
  writer.end();
}

std::string write_header_only(const answer_origin& origin, int64_t revision) {
  json_writer writer;
  writer.begin();
  write_header(writer, origin, revision);
  writer.end();
  return writer.take();
}

void write_record(json_writer& writer, std::string_view name, const record& entry) {
  writer.begin(name);
  writer.bytes("key", entry.key);
  writer.number("create_revision", entry.created);
  writer.number("mod_revision", entry.modified);
  writer.number("version", entry.version);
  writer.bytes("value", entry.value);
  writer.number("lease", entry.lease);
  writer.end();
}

std::string write(const answer_origin& origin, const range_answer& answer) {
  return write_top_level(origin, answer);
}
std::string write(const answer_origin& origin, const put_answer& answer) {
  return write_top_level(origin, answer);
}
std::string write(const answer_origin& origin, const erase_answer& answer) {
  return write_top_level(origin, answer);
}
std::string write(const answer_origin& origin, const transaction_answer& answer) {
  return write_top_level(origin, answer);
}

std::string write_watch_line(const watch_reply& reply) {
  json_writer writer;
  writer.begin();
  writer.begin("result");
  write_header(writer, reply.origin, reply.revision);
  writer.number("watch_id", reply.id);
  writer.flag("created", reply.is_created);
  writer.flag("canceled", reply.is_canceled);
  writer.number("compact_revision", reply.compacted);
  if (!reply.reason.empty())
    writer.string("cancel_reason", reply.reason);
  if (!reply.events.empty()) {
    writer.begin("events", '[');
    for (const auto& event : reply.events) {
      writer.begin();
      if (event.is_delete)
        writer.string("type", "DELETE");
      write_record(writer, "kv", *event.current);
      if (event.previous)
        write_record(writer, "prev_kv", *event.previous);
      writer.end();
    }
    writer.end(']');
  }
  writer.flag("fragment", reply.is_fragment);
  writer.end();
  writer.end();
  return writer.take() + '\n';
}

} // namespace kv
