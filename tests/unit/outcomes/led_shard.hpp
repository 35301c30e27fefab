#pragma once

#include "actors/modules/versions/commands.hpp"
#include "actors/outcomes/shard_leader.hpp"
#include "actors/upgrades/layout.hpp"
#include "actors/upgrades/program.hpp"
#include "tests/unit/outcomes/shard_replica.hpp"

namespace outcomes_test {

inline shared_bytes command_to_record(const handler_table& program) {
  return encode_own(commands::record_layout,
                    std::pair{upgrades::successor({}, upgrades::schema_of(program)),
                              messaging::encode(upgrades::layout_of(program))});
}

inline raft::command without_session(shared_bytes payload,
                                     raft::entry_kind kind = raft::entry_kind::command) {
  return {kind, {}, {}, {}, std::move(payload)};
}

/// A `shard_leader` and two replicas. The test is their log, and decides what is committed when.
class led_shard {
public:
  using reply_function = std::function<void(const apply_result&)>;

  struct appended_entry {
    raft::command body;
    reply_function on_reply{};
  };
  /// What each replica has made of an entry.
  struct verdicts {
    std::optional<shard_replica::copied> of_leader;
    std::optional<shard_replica::copied> of_follower;
  };

  led_shard(const std::string& kind, const handler_table& program, size_t entry_bytes_max = 1 << 20)
    : own{std::make_unique<shard_replica>(kind, program, 16'384)},
      follower{std::make_unique<shard_replica>(kind, program)},
      entry_bytes_max_{entry_bytes_max} {
    change_leader();
  }

  /// The follower leads from now on, and all uncommitted entries are lost.
  void change_leader() {
    uncommitted.clear();
    std::swap(own, follower);
    leader.emplace(*own->machine, own->sessions, entry_bytes_max_);
    term = term + 1;
    uncommitted.push_back({without_session({}, raft::entry_kind::no_op)});
    commit_next();
    round_ = {1, term, log.back().id.index};
  }
  session_id open_session() {
    const auto opening = raft::encode(raft::open_session{3'600'000'000'000, 10});
    uncommitted.push_back({without_session(opening, raft::entry_kind::session)});
    commit_all();
    return session_id{log.back().id.index.value()};
  }

  /// Has the leader run the command, and appends its entries.
  void propose(raft::command body, reply_function on_reply = {}) {
    now_ns += 1'000'000;
    leader->take({round_, now_ns, {{{.request = request_id{1}}, std::move(body)}}});
    REQUIRE(leader->is_ready());
    leader->run_next();
    auto made = leader->take_outcomes();
    REQUIRE((made.size() == 1 && made[0].entry));
    for (auto& part : made[0].first_parts)
      uncommitted.push_back({without_session(std::move(part))});
    uncommitted.push_back({*made[0].entry, std::move(on_reply)});
  }
  void propose(shared_bytes command, reply_function on_reply = {}) {
    propose(without_session(std::move(command)), std::move(on_reply));
  }

  verdicts commit_next() {
    const auto next = std::move(uncommitted.front());
    uncommitted.pop_front();
    log.push_back({{index_t{log.size() + 1}, term}, now_ns, next.body});
    verdicts made{own->take(log.back()), follower->take(log.back())};
    if (const auto logged = outcomes::outcome_entry::parse(next.body.payload.view()))
      leader->on_committed(logged->id, made.of_leader.has_value());
    if (made.of_follower && next.on_reply)
      next.on_reply(made.of_follower->reply);
    return made;
  }
  void commit_all() {
    while (!uncommitted.empty()) {
      const auto [of_leader, of_follower] = commit_next();
      REQUIRE(of_leader.has_value() == of_follower.has_value());
      REQUIRE((!of_leader || (of_leader->difference.empty() && of_follower->difference.empty())));
    }
  }
  /// Returns the bytes that the command has added to the log.
  size_t execute(shared_bytes command) {
    bool has_succeeded = false;
    propose(std::move(command), [&](const auto& reply) { has_succeeded = reply.ok(); });
    size_t bytes = 0;
    for (const auto& x : uncommitted)
      bytes += x.body.payload.size();
    commit_all();
    REQUIRE(has_succeeded);
    return bytes;
  }
  /// Logs the command itself, as before the changeover.
  void log_command(shared_bytes command) {
    uncommitted.push_back({without_session(std::move(command))});
    commit_all();
  }

  std::unique_ptr<shard_replica> own; ///< The leader's.
  std::unique_ptr<shard_replica> follower;
  std::optional<outcomes::shard_leader> leader;
  std::deque<appended_entry> uncommitted;
  std::vector<raft::entry> log;
  term_t term{};
  int64_t now_ns = 1'000'000'000;

private:
  size_t entry_bytes_max_;
  leader_round round_;
};

} // namespace outcomes_test
