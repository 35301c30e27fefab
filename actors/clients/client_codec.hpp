#pragma once

#include "actors/clients/client_messages.hpp"
#include "base/result.hpp"
#include "transport/frame.hpp"

#include <memory>
#include <span>
#include <string_view>

namespace caucus {

// Encodes and decodes the bodies of the frames `client_request` and `client_answer`
// (docs/internals/wire-format.md, section 3).

/// The fields that all requests share: the number to respond to, and the target group.
struct request_head {
  uint64_t number = 0;
  std::string_view group{};
};

transport::frame encode(const request_head& head, handlers_request message);
transport::frame encode(const request_head& head, members_request message);
transport::frame encode(const request_head& head, const open_session& message);
transport::frame encode(const request_head& head, const close_session& message);
transport::frame encode(const request_head& head, const command_batch& message);
transport::frame encode(const request_head& head, const query_batch& message);
transport::frame encode(const request_head& head, const page_request& message);

transport::frame encode(uint64_t number, const client_refusal& message);
transport::frame encode(uint64_t number, const served_group& message);
transport::frame encode(uint64_t number, const group_members& message);
transport::frame encode(uint64_t number, const outcome& message);
transport::frame encode(uint64_t number, const replica_ended& message);
transport::frame encode(uint64_t number, const page_response& message);
/// Splits the outcomes over as many frames as needed to keep each body within `body_bytes_max`. An
/// outcome that is too large for any frame is replaced by the error `reply_lost`.
std::vector<transport::frame> encode(uint64_t number, const std::vector<outcome>& message,
                                     uint64_t body_bytes_max);

/// Decoded payloads point into `body` and share ownership of `owner`. If `owner` is null, the body
/// is copied first.
result<client_request> decode_client_request(std::span<const std::byte> body,
                                             const std::shared_ptr<const void>& owner = nullptr);
result<client_answer> decode_client_answer(std::span<const std::byte> body,
                                           const std::shared_ptr<const void>& owner = nullptr);

} // namespace caucus
