#include "apps/kv/grpc/to_wire.hpp"

namespace kv {

namespace {

void fill(wire::Record& to, const record& x) {
  to.set_key(x.key);
  to.set_created(x.created);
  to.set_modified(x.modified);
  to.set_version(x.version);
  to.set_value(x.value);
  to.set_lease(x.lease);
}

void fill(wire::RangeAnswer& to, const range_answer& x) {
  for (const auto& one : x.records)
    fill(*to.add_records(), *one);
  to.set_is_cut(x.has_more);
  to.set_count(x.count);
}

void fill(wire::PutAnswer& to, const put_answer& x) {
  if (x.previous)
    fill(*to.mutable_previous(), *x.previous);
}

void fill(wire::EraseAnswer& to, const erase_answer& x) {
  to.set_count(x.count);
  for (const auto& one : x.previous)
    fill(*to.add_previous(), *one);
}

void fill(wire::TransactionAnswer& to, const transaction_answer& x) {
  using kind = enum operation::kind;
  // In a transaction a header has the revision alone.
  const auto fill_part = [](auto* part, const auto& answer) {
    part->mutable_header()->set_revision(answer.revision);
    fill(*part, answer);
  };
  to.set_succeeded(x.has_succeeded);
  for (const auto& one : x.answers) {
    auto& part = *to.add_answers();
    switch (one.kind) {
      case kind::range: fill_part(part.mutable_range(), one.range); break;
      case kind::put: fill_part(part.mutable_put(), one.put); break;
      case kind::erase: fill_part(part.mutable_erase(), one.erase); break;
      case kind::transaction: fill_part(part.mutable_transaction(), one.transaction); break;
      case kind::none: break;
    }
  }
}

template <class Message, class Answer>
std::string whole_message(const answer_origin& from, const Answer& x) {
  Message to;
  fill_header(*to.mutable_header(), from, x.revision);
  fill(to, x);
  return to.SerializeAsString();
}

} // namespace

void fill_header(wire::Header& to, const answer_origin& from, int64_t revision) {
  to.set_cluster(from.cluster);
  to.set_member(from.member);
  to.set_revision(revision);
  to.set_term(from.term);
}

std::string header_to_wire(const answer_origin& from, int64_t revision) {
  wire::HeaderAnswer to;
  fill_header(*to.mutable_header(), from, revision);
  return to.SerializeAsString();
}

std::string to_wire(const answer_origin& from, const range_answer& x) {
  return whole_message<wire::RangeAnswer>(from, x);
}
std::string to_wire(const answer_origin& from, const put_answer& x) {
  return whole_message<wire::PutAnswer>(from, x);
}
std::string to_wire(const answer_origin& from, const erase_answer& x) {
  return whole_message<wire::EraseAnswer>(from, x);
}
std::string to_wire(const answer_origin& from, const transaction_answer& x) {
  return whole_message<wire::TransactionAnswer>(from, x);
}

std::string to_wire(const watch_reply& x) {
  wire::WatchAnswer to;
  fill_header(*to.mutable_header(), x.from, x.revision);
  to.set_id(x.id);
  to.set_is_created(x.is_created);
  to.set_is_canceled(x.is_canceled);
  to.set_compacted(x.compacted);
  if (!x.reason.empty())
    to.set_reason(std::string{x.reason});
  to.set_is_fragment(x.is_fragment);
  for (const auto& one : x.events) {
    auto& event = *to.add_events();
    event.set_is_delete(one.is_delete);
    fill(*event.mutable_now(), *one.now);
    if (one.previous)
      fill(*event.mutable_previous(), *one.previous);
  }
  return to.SerializeAsString();
}

} // namespace kv
