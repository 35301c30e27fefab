#include "actors/clients/client_codec.hpp"

#include "actors/clients/client_tags.hpp"
#include "transport/frame_writer.hpp"

#define MSGPACK_NO_BOOST
#include <msgpack/pack.hpp>

#include <algorithm>
#include <numeric>

namespace caucus {

namespace {

using transport::frame;
using transport::frame_kind;

constexpr size_t text_bytes_max = 4096;
// Upper bounds of encoded sizes.
constexpr size_t number_size = 9;
constexpr size_t head_size = 5; ///< Of an array, a text or a payload.

std::string_view cut_text(std::string_view x) { return x.substr(0, text_bytes_max); }

/// A body on its way into a frame.
class body_packer {
public:
  explicit body_packer(size_t bytes_max) : to_{bytes_max}, out_{to_} {}
  body_packer(const body_packer&) = delete;
  body_packer& operator=(const body_packer&) = delete;

  body_packer& array(size_t fields) {
    out_.pack_array(static_cast<uint32_t>(fields));
    return *this;
  }
  body_packer& number(uint64_t x) {
    out_.pack_uint64(x);
    return *this;
  }
  body_packer& flag(bool x) {
    if (x)
      out_.pack_true();
    else
      out_.pack_false();
    return *this;
  }
  body_packer& text(std::string_view x) { return whole_text(cut_text(x)); }
  body_packer& whole_text(std::string_view x) {
    out_.pack_str(static_cast<uint32_t>(x.size()));
    if (!x.empty())
      out_.pack_str_body(x.data(), static_cast<uint32_t>(x.size()));
    return *this;
  }
  body_packer& payload(const shared_bytes& x) {
    out_.pack_bin(static_cast<uint32_t>(x.size()));
    if (!x.empty())
      out_.pack_bin_body(x.view().data(), static_cast<uint32_t>(x.size()));
    return *this;
  }
  body_packer& begin(const request_head& head, request_tag tag, size_t arguments) {
    return array(3 + arguments)
      .number(head.number)
      .text(head.group)
      .number(static_cast<uint8_t>(tag));
  }
  body_packer& begin(uint64_t to, answer_tag tag, size_t values) {
    return array(2 + values).number(to).number(static_cast<uint8_t>(tag));
  }

  frame finish(frame_kind kind) { return std::move(to_).finish(kind, false); }

private:
  transport::frame_writer to_;
  msgpack::packer<transport::frame_writer> out_;
};

size_t size_of(const request_head& x, size_t numbers) {
  return 2 * head_size + x.group.size() + (2 + numbers) * number_size;
}

size_t size_of(const outcome& x) {
  return 3 * head_size + outcome_fields * number_size + cut_text(x.detail).size() + x.reply.size();
}

void pack_outcome(body_packer& out, const outcome& x) {
  out.array(outcome_fields)
    .number(static_cast<uint8_t>(x.kind))
    .number(static_cast<uint8_t>(x.reason))
    .number(x.index)
    .number(x.term)
    .number(x.session)
    .number(x.expected)
    .number(x.leader)
    .text(x.detail)
    .payload(x.reply);
}

/// What its command has become is known, and only that.
outcome without_reply(const outcome& x, uint64_t body_bytes_max) {
  return {.kind = outcome_kind::unknown,
          .reason = errc::reply_lost,
          .detail = "the answer has " + std::to_string(x.reply.size())
                    + " bytes and doesn't fit into the node's frame-bytes-max "
                    + std::to_string(body_bytes_max) + ": ask for less at once"};
}

} // namespace

frame encode(const request_head& head, handlers_request) {
  return body_packer{size_of(head, 0)}
    .begin(head, request_tag::handlers, 0)
    .finish(frame_kind::client_request);
}

frame encode(const request_head& head, members_request) {
  return body_packer{size_of(head, 0)}
    .begin(head, request_tag::members, 0)
    .finish(frame_kind::client_request);
}

frame encode(const request_head& head, const open_session& what) {
  return body_packer{size_of(head, 1)}
    .begin(head, request_tag::open_session, 1)
    .number(what.timeout_ms)
    .finish(frame_kind::client_request);
}

frame encode(const request_head& head, const close_session& what) {
  return body_packer{size_of(head, 1)}
    .begin(head, request_tag::close_session, 1)
    .number(what.session)
    .finish(frame_kind::client_request);
}

frame encode(const request_head& head, const command_batch& what) {
  constexpr size_t own_size = 2 * head_size + (command_fields - 1) * number_size;
  const auto size =
    std::accumulate(what.commands.begin(), what.commands.end(), size_of(head, 0) + head_size,
                    [](size_t sum, const command& x) { return sum + own_size + x.payload.size(); });
  body_packer out{size};
  out.begin(head, request_tag::commands, 1).array(what.commands.size());
  for (const auto& x : what.commands)
    out.array(command_fields)
      .number(x.session)
      .number(x.sequence)
      .number(x.lowest_unanswered)
      .number(x.timeout_ms)
      .payload(x.payload);
  return out.finish(frame_kind::client_request);
}

frame encode(const request_head& head, const query_batch& what) {
  const auto size =
    std::accumulate(what.payloads.begin(), what.payloads.end(), size_of(head, 3) + head_size,
                    [](size_t sum, const shared_bytes& x) { return sum + head_size + x.size(); });
  body_packer out{size};
  out.begin(head, request_tag::queries, 4)
    .number(static_cast<uint8_t>(what.how))
    .number(what.timeout_ms)
    .number(what.at_least)
    .array(what.payloads.size());
  for (const auto& x : what.payloads)
    out.payload(x);
  return out.finish(frame_kind::client_request);
}

frame encode(const request_head& head, const page_request& what) {
  return body_packer{size_of(head, 1) + head_size + cut_text(what.target).size()}
    .begin(head, request_tag::page, 2)
    .number(what.node)
    .text(what.target)
    .finish(frame_kind::client_request);
}

frame encode(uint64_t number, const client_refusal& what) {
  return body_packer{head_size * 2 + 3 * number_size + cut_text(what.reason).size()}
    .begin(number, answer_tag::refused, 2)
    .number(static_cast<uint8_t>(what.code))
    .text(what.reason)
    .finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const served_group& what) {
  const auto& [commands, queries, request_bytes_max, results, founding, generation] = what.handlers;
  const auto size =
    std::accumulate(results.begin(), results.end(),
                    4 * head_size + (6 + commands.size() + queries.size()) * number_size,
                    [](size_t sum, const std::string& x) { return sum + head_size + x.size(); });
  body_packer out{size};
  out.begin(number, answer_tag::handlers, generation == 0 ? 6 : 7);
  for (const auto* ids : {&commands, &queries}) {
    out.array(ids->size());
    for (const auto id : *ids)
      out.number(id);
  }
  out.number(request_bytes_max).number(what.frame_bytes_max).array(results.size());
  for (const auto& x : results)
    out.whole_text(x); // Cut ones would differ from the client's.
  out.number(founding);
  if (generation != 0)
    out.number(generation);
  return out.finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const group_members& what) {
  auto size = 3 * head_size + 9 * number_size + cut_text(what.fault).size();
  for (const auto& x : what.members)
    size += 3 * head_size + member_fields * number_size + cut_text(x.address).size()
            + cut_text(x.role).size();
  body_packer out{size};
  out.begin(number, answer_tag::members, 9)
    .number(what.node)
    .number(what.term)
    .flag(what.is_member)
    .flag(what.is_leader)
    .text(what.fault)
    .number(what.configuration)
    .flag(what.is_joint)
    .number(what.leader)
    .array(what.members.size());
  for (const auto& x : what.members)
    out.array(member_fields)
      .number(x.node)
      .text(x.address)
      .text(x.role)
      .number(x.match)
      .flag(x.is_active);
  return out.finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const outcome& what) {
  body_packer out{head_size + 2 * number_size + size_of(what)};
  pack_outcome(out.begin(number, answer_tag::outcome, 1), what);
  return out.finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const replica_ended& what) {
  return body_packer{3 * head_size + 3 * number_size + cut_text(what.group).size()
                     + cut_text(what.reason).size()}
    .begin(number, answer_tag::ended, 3)
    .text(what.group)
    .number(static_cast<uint8_t>(what.code))
    .text(what.reason)
    .finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const told_page& what) {
  return body_packer{2 * head_size + 3 * number_size + what.body.size()}
    .begin(number, answer_tag::page, 2)
    .number(what.status)
    .payload(what.body)
    .finish(frame_kind::client_answer);
}

std::vector<frame> encode(uint64_t number, const std::vector<outcome>& what,
                          uint64_t body_bytes_max) {
  constexpr size_t start_size = 3 * head_size + 3 * number_size;
  std::vector<frame> frames;
  for (auto next = what.begin(); next != what.end();) {
    const auto first = next;
    auto size = start_size + std::min(size_of(*next++), body_bytes_max - start_size);
    for (; next != what.end() && size + size_of(*next) <= body_bytes_max; ++next)
      size += size_of(*next);
    body_packer out{size};
    out.begin(number, answer_tag::outcomes, 2)
      .flag(next == what.end())
      .array(static_cast<size_t>(next - first));
    std::for_each(first, next, [&](const outcome& x) {
      const bool has_room = start_size + size_of(x) <= body_bytes_max;
      pack_outcome(out, has_room ? x : without_reply(x, body_bytes_max));
    });
    frames.push_back(out.finish(frame_kind::client_answer));
  }
  return frames;
}

} // namespace caucus
