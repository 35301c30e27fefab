#include "apps/kv/grpc/to_wire.hpp"

namespace kv {

namespace {

void fill(wire::RangeResponse& message, const range_answer& answer) {
  for (const auto& entry : answer.records)
    fill_record(*message.add_kvs(), *entry);
  message.set_more(answer.has_more);
  message.set_count(answer.count);
}

void fill(wire::PutResponse& message, const put_answer& answer) {
  if (answer.previous)
    fill_record(*message.mutable_prev_kv(), *answer.previous);
}

void fill(wire::DeleteRangeResponse& message, const erase_answer& answer) {
  message.set_deleted(answer.count);
  for (const auto& entry : answer.previous)
    fill_record(*message.add_prev_kvs(), *entry);
}

void fill(wire::TxnResponse& message, const transaction_answer& answer) {
  using kind = enum operation::kind;
  // Within a transaction, an answer's header has only the revision.
  const auto fill_nested = [](auto* part, const auto& nested) {
    part->mutable_header()->set_revision(nested.revision);
    fill(*part, nested);
  };
  message.set_succeeded(answer.has_succeeded);
  for (const auto& entry : answer.answers) {
    auto& part = *message.add_responses();
    switch (entry.kind) {
      case kind::range: fill_nested(part.mutable_response_range(), entry.range); break;
      case kind::put: fill_nested(part.mutable_response_put(), entry.put); break;
      case kind::erase: fill_nested(part.mutable_response_delete_range(), entry.erase); break;
      case kind::transaction:
        part.mutable_response_txn()->mutable_header(); // etcd sends this header empty.
        fill(*part.mutable_response_txn(), entry.transaction);
        break;
      case kind::none: break;
    }
  }
}

template <class Message, class Answer>
std::string serialize_answer(const answer_origin& origin, const Answer& answer) {
  Message message;
  fill_header(*message.mutable_header(), origin, answer.revision);
  fill(message, answer);
  return message.SerializeAsString();
}

} // namespace

void fill_header(wire::ResponseHeader& message, const answer_origin& origin, int64_t revision) {
  message.set_cluster_id(origin.cluster);
  message.set_member_id(origin.member);
  message.set_revision(revision);
  message.set_raft_term(origin.term);
}

void fill_record(wire::KeyValue& message, const record& entry) {
  message.set_key(entry.key);
  message.set_create_revision(entry.created);
  message.set_mod_revision(entry.modified);
  message.set_version(entry.version);
  message.set_value(entry.value);
  message.set_lease(entry.lease);
}

std::string header_to_wire(const answer_origin& origin, int64_t revision) {
  wire::HeaderOnlyResponse message;
  fill_header(*message.mutable_header(), origin, revision);
  return message.SerializeAsString();
}

std::string to_wire(const answer_origin& origin, const range_answer& answer) {
  return serialize_answer<wire::RangeResponse>(origin, answer);
}
std::string to_wire(const answer_origin& origin, const put_answer& answer) {
  return serialize_answer<wire::PutResponse>(origin, answer);
}
std::string to_wire(const answer_origin& origin, const erase_answer& answer) {
  return serialize_answer<wire::DeleteRangeResponse>(origin, answer);
}
std::string to_wire(const answer_origin& origin, const transaction_answer& answer) {
  return serialize_answer<wire::TxnResponse>(origin, answer);
}

std::string to_wire(const watch_reply& reply) {
  wire::WatchResponse message;
  fill_header(*message.mutable_header(), reply.origin, reply.revision);
  message.set_watch_id(reply.id);
  message.set_created(reply.is_created);
  message.set_canceled(reply.is_canceled);
  message.set_compact_revision(reply.compacted);
  if (!reply.reason.empty())
    message.set_cancel_reason(std::string{reply.reason});
  message.set_fragment(reply.is_fragment);
  for (const auto& entry : reply.events) {
    auto& event = *message.add_events();
    event.set_type(entry.is_delete ? wire::Event::DELETE : wire::Event::PUT);
    fill_record(*event.mutable_kv(), *entry.current);
    if (entry.previous)
      fill_record(*event.mutable_prev_kv(), *entry.previous);
  }
  return message.SerializeAsString();
}

} // namespace kv
