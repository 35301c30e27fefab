#pragma once

// What the store records about its cluster.

#include <caucus/versioned.hpp>

#include <string>
#include <vector>

namespace kv {

/// A member as `member list` shows it. The URLs are kept letter for letter, because tools compare
/// them as text. The group's configuration, not this record, decides who is a member.
struct member_record {
  uint64_t id = 0;
  std::string name{}; ///< Empty until the node has started.
  std::vector<std::string> peer_urls{};
  std::vector<std::string> client_urls{};

  friend bool operator==(const member_record&, const member_record&) = default;
};

template <class F>
auto inspect(F& f, member_record& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "member_record", field("id", x.id), field("name", x.name),
                              field("peer_urls", x.peer_urls), field("client_urls", x.client_urls));
}

/// The numbers are those of etcd's `AlarmType`.
enum class alarm_type : uint8_t { none, no_space, corrupt };

/// An alarm that an operator has raised. `no_space` stops puts, and `corrupt` all use of keys.
struct raised_alarm {
  uint64_t member = 0;
  alarm_type type = alarm_type::none;

  friend bool operator==(const raised_alarm&, const raised_alarm&) = default;
};

template <class F>
auto inspect(F& f, raised_alarm& x) {
  return caucus::spelling::each(f, x.member, x.type);
}

/// The command that raises or disarms an alarm.
struct alarm_change {
  raised_alarm alarm{};
  bool is_raised = false;
};

template <class F>
auto inspect(F& f, alarm_change& x) {
  return caucus::versioned<1>(f, "alarm_change", caucus::field("alarm", x.alarm),
                              caucus::field("is_raised", x.is_raised));
}

} // namespace kv
