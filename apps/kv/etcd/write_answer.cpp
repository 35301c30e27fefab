#include "apps/kv/etcd/write_answer.hpp"

namespace kv {

namespace {

void write_records(json_text& to, std::string_view name, const std::vector<record_ptr>& records) {
  if (records.empty())
    return;
  to.begin(name, '[');
  for (const auto& x : records)
    write_record(to, {}, *x);
  to.end(']');
}

void write_fields(json_text& to, const range_answer& x) {
  write_records(to, "kvs", x.records);
  to.flag("more", x.has_more);
  to.number("count", x.count);
}
void write_fields(json_text& to, const put_answer& x) {
  if (x.previous)
    write_record(to, "prev_kv", *x.previous);
}
void write_fields(json_text& to, const erase_answer& x) {
  to.number("deleted", x.count);
  write_records(to, "prev_kvs", x.previous);
}

void write_fields(json_text& to, const transaction_answer& x);

/// In a transaction a header has the revision alone.
template <class Answer>
void write_part(json_text& to, std::string_view name, const Answer& x) {
  to.begin();
  to.begin(name);
  to.begin("header");
  to.number("revision", x.revision);
  to.end();
  write_fields(to, x);
  to.end();
  to.end();
}

void write_operation(json_text& to, const operation_answer& x) {
  using kind = enum operation::kind;
  switch (x.kind) {
    case kind::range: return write_part(to, "response_range", x.range);
    case kind::put: return write_part(to, "response_put", x.put);
    case kind::erase: return write_part(to, "response_delete_range", x.erase);
    case kind::transaction:
      to.begin();
      to.begin("response_txn");
      to.begin("header"); // etcd leaves it empty here.
      to.end();
      write_fields(to, x.transaction);
      to.end();
      to.end();
      return;
    case kind::none: return;
  }
}

void write_fields(json_text& to, const transaction_answer& x) {
  to.flag("succeeded", x.has_succeeded);
  if (x.answers.empty())
    return;
  to.begin("responses", '[');
  for (const auto& one : x.answers)
    write_operation(to, one);
  to.end(']');
}

template <class Answer>
std::string write_whole(const answer_origin& from, const Answer& x) {
  json_text to;
  to.begin();
  write_header(to, from, x.revision);
  write_fields(to, x);
  to.end();
  return to.take();
}

} // namespace

void write_header(json_text& to, const answer_origin& from, int64_t revision) {
  to.begin("header");
  to.id("cluster_id", from.cluster);
  to.id("member_id", from.member);
  to.number("revision", revision);
  to.id("raft_term", from.term);
  to.end();
}

std::string write_header_alone(const answer_origin& from, int64_t revision) {
  json_text to;
  to.begin();
  write_header(to, from, revision);
  to.end();
  return to.take();
}

void write_record(json_text& to, std::string_view name, const record& x) {
  to.begin(name);
  to.bytes("key", x.key);
  to.number("create_revision", x.created);
  to.number("mod_revision", x.modified);
  to.number("version", x.version);
  to.bytes("value", x.value);
  to.number("lease", x.lease);
  to.end();
}

std::string write(const answer_origin& from, const range_answer& x) { return write_whole(from, x); }
std::string write(const answer_origin& from, const put_answer& x) { return write_whole(from, x); }
std::string write(const answer_origin& from, const erase_answer& x) { return write_whole(from, x); }
std::string write(const answer_origin& from, const transaction_answer& x) {
  return write_whole(from, x);
}

std::string write_line(const watch_reply& x) {
  json_text to;
  to.begin();
  to.begin("result");
  write_header(to, x.from, x.revision);
  to.number("watch_id", x.id);
  to.flag("created", x.is_created);
  to.flag("canceled", x.is_canceled);
  to.number("compact_revision", x.compacted);
  if (!x.reason.empty())
    to.word("cancel_reason", x.reason);
  if (!x.events.empty()) {
    to.begin("events", '[');
    for (const auto& one : x.events) {
      to.begin();
      if (one.is_delete)
        to.word("type", "DELETE");
      write_record(to, "kv", *one.now);
      if (one.previous)
        write_record(to, "prev_kv", *one.previous);
      to.end();
    }
    to.end(']');
  }
  to.flag("fragment", x.is_fragment);
  to.end();
  to.end();
  return to.take() + '\n';
}

} // namespace kv
