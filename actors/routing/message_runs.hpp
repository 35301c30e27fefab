#pragma once

// A frame holds the messages of many groups. A run is a sequence of messages for the same group.

#include "transport/transport.hpp"

#include <span>

namespace caucus {

/// The messages at the front that belong to one group. Precondition: there is a message.
template <class Message>
std::span<Message> first_run(std::span<Message> messages) {
  size_t count = 1;
  while (count < messages.size() && messages[count].group == messages.front().group)
    ++count;
  return messages.first(count);
}

/// Moves the messages out, without the name of their group.
inline std::vector<raft::message> take_bodies(std::span<transport::routed_message> messages) {
  std::vector<raft::message> bodies;
  bodies.reserve(messages.size());
  for (auto& message : messages)
    bodies.push_back(std::move(message.body));
  return bodies;
}

} // namespace caucus
