#pragma once

// The messages of a group's interface are compiled once, as those of common_messages.hpp are.

#include "caucus/detail/spelling/common_messages.hpp"
#include "caucus/messages.hpp"

#define CAUCUS_GROUP_MESSAGES(how)                                                                 \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::command)                                                 \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::command_batch)                                           \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::open_session)                                            \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::close_session)                                           \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::query)                                                   \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::query_batch)                                             \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::change_members)                                          \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::transfer_leadership)                                     \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::step_down)                                               \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::take_snapshot)                                           \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::read_snapshot)                                           \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::members_request)                                         \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::status_request)                                          \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::outcome)                                                 \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::group_members)                                           \
  CAUCUS_REGISTERED_INSTANCE(how, caucus::group_status)                                            \
  CAUCUS_REGISTERED_INSTANCE(how, std::vector<caucus::outcome>)

CAUCUS_GROUP_MESSAGES(extern template)
