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
constexpr size_t head_size = 5; ///< The header of an array, a string or a payload.

std::string_view truncated_text(std::string_view text) { return text.substr(0, text_bytes_max); }

/// Writes a msgpack body into a frame.
class body_packer {
public:
  explicit body_packer(size_t bytes_max) : writer_{bytes_max}, out_{writer_} {}
  body_packer(const body_packer&) = delete;
  body_packer& operator=(const body_packer&) = delete;

  body_packer& array(size_t fields) {
    out_.pack_array(static_cast<uint32_t>(fields));
    return *this;
  }
  body_packer& number(uint64_t value) {
    out_.pack_uint64(value);
    return *this;
  }
  body_packer& flag(bool value) {
    if (value)
      out_.pack_true();
    else
      out_.pack_false();
    return *this;
  }
  body_packer& text(std::string_view value) { return whole_text(truncated_text(value)); }
  body_packer& whole_text(std::string_view value) {
    out_.pack_str(static_cast<uint32_t>(value.size()));
    if (!value.empty())
      out_.pack_str_body(value.data(), static_cast<uint32_t>(value.size()));
    return *this;
  }
  body_packer& payload(const shared_bytes& value) {
    out_.pack_bin(static_cast<uint32_t>(value.size()));
    if (!value.empty())
      out_.pack_bin_body(value.view().data(), static_cast<uint32_t>(value.size()));
    return *this;
  }
  body_packer& begin(const request_head& head, request_tag tag, size_t arguments) {
    return array(3 + arguments)
      .number(head.number)
      .text(head.group)
      .number(static_cast<uint8_t>(tag));
  }
  body_packer& begin(uint64_t request_number, answer_tag tag, size_t values) {
    return array(2 + values).number(request_number).number(static_cast<uint8_t>(tag));
  }

  frame finish(frame_kind kind) { return std::move(writer_).finish(kind, false); }

private:
  transport::frame_writer writer_;
  msgpack::packer<transport::frame_writer> out_;
};

size_t size_of(const request_head& head, size_t numbers) {
  return 2 * head_size + head.group.size() + (2 + numbers) * number_size;
}

size_t size_of(const outcome& ended) {
  return 3 * head_size + outcome_fields * number_size + truncated_text(ended.detail).size()
         + ended.reply.size();
}

void pack_outcome(body_packer& out, const outcome& ended) {
  out.array(outcome_fields)
    .number(static_cast<uint8_t>(ended.kind))
    .number(static_cast<uint8_t>(ended.reason))
    .number(ended.index)
    .number(ended.term)
    .number(ended.session)
    .number(ended.expected)
    .number(ended.leader)
    .text(ended.detail)
    .payload(ended.reply);
}

/// Replaces an outcome whose reply is too large for a frame.
outcome without_reply(const outcome& ended, uint64_t body_bytes_max) {
  return {.kind = outcome_kind::unknown,
          .reason = errc::reply_lost,
          .detail = "the answer has " + std::to_string(ended.reply.size())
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

frame encode(const request_head& head, const open_session& message) {
  return body_packer{size_of(head, 1)}
    .begin(head, request_tag::open_session, 1)
    .number(message.timeout_ms)
    .finish(frame_kind::client_request);
}

frame encode(const request_head& head, const close_session& message) {
  return body_packer{size_of(head, 1)}
    .begin(head, request_tag::close_session, 1)
    .number(message.session)
    .finish(frame_kind::client_request);
}

frame encode(const request_head& head, const command_batch& message) {
  constexpr size_t own_size = 2 * head_size + (command_fields - 1) * number_size;
  const auto size = std::accumulate(
    message.commands.begin(), message.commands.end(), size_of(head, 0) + head_size,
    [](size_t sum, const command& entry) { return sum + own_size + entry.payload.size(); });
  body_packer out{size};
  out.begin(head, request_tag::commands, 1).array(message.commands.size());
  for (const auto& entry : message.commands)
    out.array(command_fields)
      .number(entry.session)
      .number(entry.sequence)
      .number(entry.lowest_unanswered)
      .number(entry.timeout_ms)
      .payload(entry.payload);
  return out.finish(frame_kind::client_request);
}

frame encode(const request_head& head, const query_batch& message) {
  const auto size = std::accumulate(
    message.payloads.begin(), message.payloads.end(), size_of(head, 3) + head_size,
    [](size_t sum, const shared_bytes& payload) { return sum + head_size + payload.size(); });
  body_packer out{size};
  out.begin(head, request_tag::queries, 4)
    .number(static_cast<uint8_t>(message.how))
    .number(message.timeout_ms)
    .number(message.at_least)
    .array(message.payloads.size());
  for (const auto& payload : message.payloads)
    out.payload(payload);
  return out.finish(frame_kind::client_request);
}

frame encode(const request_head& head, const page_request& message) {
  return body_packer{size_of(head, 1) + head_size + truncated_text(message.target).size()}
    .begin(head, request_tag::page, 2)
    .number(message.node)
    .text(message.target)
    .finish(frame_kind::client_request);
}

frame encode(uint64_t number, const client_refusal& message) {
  return body_packer{head_size * 2 + 3 * number_size + truncated_text(message.reason).size()}
    .begin(number, answer_tag::refused, 2)
    .number(static_cast<uint8_t>(message.code))
    .text(message.reason)
    .finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const served_group& message) {
  const auto& [commands, queries, request_bytes_max, results, founding, generation] =
    message.handlers;
  const auto size = std::accumulate(
    results.begin(), results.end(),
    4 * head_size + (6 + commands.size() + queries.size()) * number_size,
    [](size_t sum, const std::string& signature) { return sum + head_size + signature.size(); });
  body_packer out{size};
  out.begin(number, answer_tag::handlers, generation == 0 ? 6 : 7);
  for (const auto* ids : {&commands, &queries}) {
    out.array(ids->size());
    for (const auto id : *ids)
      out.number(id);
  }
  out.number(request_bytes_max).number(message.frame_bytes_max).array(results.size());
  for (const auto& signature : results)
    out.whole_text(signature); // Not truncated, because the client compares them with its own.
  out.number(founding);
  if (generation != 0)
    out.number(generation);
  return out.finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const group_members& message) {
  auto size = 3 * head_size + 9 * number_size + truncated_text(message.fault).size();
  for (const auto& member : message.members)
    size += 3 * head_size + member_fields * number_size + truncated_text(member.address).size()
            + truncated_text(member.role).size();
  body_packer out{size};
  out.begin(number, answer_tag::members, 9)
    .number(message.node)
    .number(message.term)
    .flag(message.is_member)
    .flag(message.is_leader)
    .text(message.fault)
    .number(message.configuration)
    .flag(message.is_joint)
    .number(message.leader)
    .array(message.members.size());
  for (const auto& member : message.members)
    out.array(member_fields)
      .number(member.node)
      .text(member.address)
      .text(member.role)
      .number(member.match)
      .flag(member.is_active);
  return out.finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const outcome& message) {
  body_packer out{head_size + 2 * number_size + size_of(message)};
  pack_outcome(out.begin(number, answer_tag::outcome, 1), message);
  return out.finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const replica_ended& message) {
  return body_packer{3 * head_size + 3 * number_size + truncated_text(message.group).size()
                     + truncated_text(message.reason).size()}
    .begin(number, answer_tag::ended, 3)
    .text(message.group)
    .number(static_cast<uint8_t>(message.code))
    .text(message.reason)
    .finish(frame_kind::client_answer);
}

frame encode(uint64_t number, const page_response& message) {
  return body_packer{2 * head_size + 3 * number_size + message.body.size()}
    .begin(number, answer_tag::page, 2)
    .number(message.status)
    .payload(message.body)
    .finish(frame_kind::client_answer);
}

std::vector<frame> encode(uint64_t number, const std::vector<outcome>& message,
                          uint64_t body_bytes_max) {
  constexpr size_t start_size = 3 * head_size + 3 * number_size;
  std::vector<frame> frames;
  for (auto next = message.begin(); next != message.end();) {
    const auto first = next;
    auto size = start_size + std::min(size_of(*next++), body_bytes_max - start_size);
    for (; next != message.end() && size + size_of(*next) <= body_bytes_max; ++next)
      size += size_of(*next);
    body_packer out{size};
    out.begin(number, answer_tag::outcomes, 2)
      .flag(next == message.end())
      .array(static_cast<size_t>(next - first));
    std::for_each(first, next, [&](const outcome& ended) {
      const bool has_room = start_size + size_of(ended) <= body_bytes_max;
      pack_outcome(out, has_room ? ended : without_reply(ended, body_bytes_max));
    });
    frames.push_back(out.finish(frame_kind::client_answer));
  }
  return frames;
}

} // namespace caucus
