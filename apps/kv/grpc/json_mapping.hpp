#pragma once

// Translates between JSON and serialized messages by protobuf's JSON mapping, for the field types
// of etcd's API. The library's own translation is too slow for puts and reads (ADR 0055).

#include "apps/kv/protocol/json_text.hpp"

#include <google/protobuf/descriptor.h>

namespace kv {

/// How many messages may lie within each other. A nested transaction takes two.
extern const int message_depth_max;

/// Names are in snake_case or lowerCamelCase, numbers may be strings, and bytes are base64. Unknown
/// fields and null are ignored. On an invalid field, sets `error` to a text that names it.
std::string json_to_message(const json& object, const google::protobuf::Descriptor& type,
                            std::string& error);

/// Appends the JSON of a message that protobuf has serialized. 64-bit numbers become strings.
void append_as_json(std::string& text, std::string_view message,
                    const google::protobuf::Descriptor& type);

} // namespace kv
