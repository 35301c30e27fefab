#pragma once

#include "actors/admin/health/voter_troubles.hpp"
#include "membership/configuration.hpp"

namespace caucus {

/// All that a verdict on a group depends on, as the asked node knows it by now.
struct group_facts {
  node_id asked;
  int64_t now_ms = 0;
  membership::configuration members;
  voter_states voters;         ///< Those that aren't here are well.
  node_id leader;              ///< Whom somebody connected follows; 0: nobody.
  bool is_leader_busy = false; ///< Its state machine doesn't answer in time.
  std::string wait{};          ///< For whom a replica says that it waits without a leader.
};

/// Why a group is available or isn't, for people who want to know at three in the morning.
struct availability {
  bool is_available = false; ///< Some node executes its commands, perhaps not the asked one.
  std::string why{};
  std::string next_step{}; ///< Empty: nothing is to be done.
};

availability judge(const group_facts& x);

} // namespace caucus
