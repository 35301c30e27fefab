#pragma once

#include "actors/clients/client_messages.hpp"
#include "base/result.hpp"
#include "transport/frame.hpp"

#include <memory>
#include <span>
#include <string_view>

namespace caucus {

// The bodies of the frames `client_request` and `client_answer` (docs/reference/wire-format.md,
// section 3).

/// Of which group, and to which number.
struct request_head {
  uint64_t number = 0;
  std::string_view group{};
};

transport::frame encode(const request_head& head, handlers_request what);
transport::frame encode(const request_head& head, members_request what);
transport::frame encode(const request_head& head, const open_session& what);
transport::frame encode(const request_head& head, const close_session& what);
transport::frame encode(const request_head& head, const command_batch& what);
transport::frame encode(const request_head& head, const query_batch& what);
transport::frame encode(const request_head& head, const page_request& what);

transport::frame encode(uint64_t number, const client_refusal& what);
transport::frame encode(uint64_t number, const served_group& what);
transport::frame encode(uint64_t number, const group_members& what);
transport::frame encode(uint64_t number, const outcome& what);
transport::frame encode(uint64_t number, const replica_ended& what);
transport::frame encode(uint64_t number, const told_page& what);
/// In as many frames as it takes: no body is longer. An outcome that fits into none becomes one
/// that says so.
std::vector<transport::frame> encode(uint64_t number, const std::vector<outcome>& what,
                                     uint64_t body_bytes_max);

/// Payloads are windows into what `owner` keeps alive; null: into a copy.
result<client_request> decode_client_request(std::span<const std::byte> body,
                                             const std::shared_ptr<const void>& owner = nullptr);
result<client_answer> decode_client_answer(std::span<const std::byte> body,
                                           const std::shared_ptr<const void>& owner = nullptr);

} // namespace caucus
