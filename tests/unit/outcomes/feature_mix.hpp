#pragma once

#include "actors/modules/common/agenda.hpp"
#include "actors/modules/control/commands.hpp"
#include "actors/modules/dead_letters/commands.hpp"
#include "actors/modules/effects/commands.hpp"
#include "actors/modules/exports/commands.hpp"
#include "actors/modules/feed/commands.hpp"
#include "actors/modules/indexes/commands.hpp"
#include "actors/modules/mail/commands.hpp"
#include "actors/modules/outside_calls/commands.hpp"
#include "actors/modules/timers/commands.hpp"
#include "actors/named/kind_import.hpp"
#include "tests/unit/outcomes/desk.hpp"
#include "tests/unit/outcomes/led_shard.hpp"

namespace outcomes_test {

/// Stands in for the clients, the operator and the leader's actors of a shard of desks. Like those,
/// it reads only what is committed, so it repeats much of what is under way.
class feature_mix {
public:
  explicit feature_mix(uint64_t seed, size_t entry_bytes_max = 1 << 20)
    : shard{"desk", program_of<desk>(), entry_bytes_max}, random_{seed} {
    shard.execute(command_to_record(program_of<desk>()));
    shard.execute(encode_own(commands::configure_feed, data::feed_settings{true, 5, 40}));
  }

  void take_step() {
    using step_function = void (feature_mix::*)();
    static constexpr std::array<step_function, 8> frequent{
      &feature_mix::call_desk,  &feature_mix::call_desk,    &feature_mix::call_desk,
      &feature_mix::call_desk,  &feature_mix::relay,        &feature_mix::follow_agenda,
      &feature_mix::make_calls, &feature_mix::handle_effect};
    static constexpr std::array<step_function, 6> rare{
      &feature_mix::control_desk, &feature_mix::control_desk, &feature_mix::handle_dead_letters,
      &feature_mix::hold,         &feature_mix::import_desks, &feature_mix::configure};
    shard.now_ns += static_cast<int64_t>(random_.below(20'000'000));
    if (random_.below(500) == 0)
      shard.now_ns += std::chrono::nanoseconds{std::chrono::days{2}}.count();
    (this->*(random_.chance(85) ? any_of(frequent) : any_of(rare)))();
    for (auto count = random_.chance(25) ? random_.below(shard.uncommitted.size() + 1) : 0;
         count > 0; --count)
      commit_next();
  }
  void commit_all() {
    while (!shard.uncommitted.empty())
      commit_next();
  }
  /// Delivers the shard's messages to itself. No other receiver exists.
  void relay() {
    using namespace messaging;
    if (!receipts_.empty())
      propose_own(commands::settle, std::exchange(receipts_, {}));
    const auto page = shard.own->ask<outgoing_page>(commands::outgoing, outgoing_query{});
    for (const auto& x : page.batches)
      if (x.type != queue_type::routed)
        propose_own(commands::resolve, resolution{x.queue, x.destination == "desk", 1, x.end});
      else
        propose_own(commands::deliver, x.content, [this, queue = x.queue](std::string_view reply) {
          receipts_.emplace_back(queue, messaging::decode<receipt>(reply));
        });
  }

  led_shard shard;
  std::vector<std::string> replies;   ///< Of all committed commands.
  std::set<own_command> commands_run; ///< Those that have succeeded.

private:
  template <class Choices>
  typename Choices::value_type any_of(const Choices& all) {
    return all.at(random_.below(all.size()));
  }
  std::string any_desk() { return std::to_string(random_.below(6)); }

  void commit_next() {
    const auto [of_leader, of_follower] = shard.commit_next();
    REQUIRE((of_leader && of_follower));
    REQUIRE((of_leader->difference.empty() && of_follower->difference.empty()));
    REQUIRE(shard.own->machine->digest() == shard.follower->machine->digest());
  }
  void propose(std::string_view command, std::function<void(std::string_view)> on_success = {}) {
    shard.propose(shared_bytes::copy_of(command),
                  [this, on_success = std::move(on_success),
                   id = own_command_in(command).value()](const apply_result& reply) {
                    replies.emplace_back(reply ? reply->view() : reply.reason().what);
                    if (reply)
                      commands_run.insert(id);
                    if (reply && on_success)
                      on_success(reply->view());
                  });
  }
  void propose_own(own_command id, const auto& body,
                   std::function<void(std::string_view)> on_success = {}) {
    propose(encode_own(id, body).view(), std::move(on_success));
  }

  void call_desk() {
    const auto what = static_cast<chore>(random_.below(static_cast<uint64_t>(chore::end)));
    const auto name = any_desk();
    const auto other = any_desk();
    const auto number = static_cast<int32_t>(1 + random_.below(20));
    // Without a key, a timer would get a cause that depends on the draft's earlier random numbers.
    const bool has_key = what <= chore::remind_of_refusal || random_.chance(50);
    const auto command =
      (has_key ? keyed_prefix(std::to_string(random_.below(200)), 3000) : std::string{})
      + std::string{call_for<&desk::act>(name, what, other, number).view()};
    for (int count = random_.chance(10) ? 2 : 1; count > 0; --count)
      propose(command);
  }
  void follow_agenda() {
    const auto due =
      shard.own->ask<agenda>(commands::agenda, agenda_query{shard.now_ns, 20, shard.term.value()});
    for (const auto& command : due.commands)
      propose(command);
  }
  void make_calls() {
    using namespace messaging;
    call_step next{.restoration = random_.chance(5) ? random_.next() : 0,
                   .reports = std::exchange(reports_, {}),
                   .addition = std::map<std::string, key_scheme>{}};
    for (const auto* destination : {"mail", "bank"}) {
      next.claims.push_back({destination, 2, 500'000'000});
      (*next.addition)[destination].url_hash = random_.chance(5) ? 1 : 2;
    }
    propose_own(commands::step_calls, next, [this](std::string_view reply) {
      for (const auto& x : messaging::decode<claimed_calls>(reply).calls)
        if (random_.chance(90))
          reports_.push_back({x.message.name, x.id, x.progress.attempts,
                              static_cast<attempt_verdict>(random_.below(3)), random_.chance(20),
                              200, 50'000'000, "a reason"});
    });
  }
  void handle_effect() {
    const auto waiting = shard.own->ask<std::vector<effect>>(commands::effects_after, uint64_t{0});
    if (waiting.empty())
      return;
    const auto x = any_of(waiting);
    const bool goes_well = random_.chance(60);
    if (x.kind == effect::kind::watch && goes_well)
      propose_own(commands::found, found_actor{x.id, any_desk()});
    else if (x.kind == effect::kind::watch)
      propose_own(commands::due, x.id);
    else if (goes_well)
      propose_own(commands::arrived, std::vector<uint64_t>{x.id});
    else
      propose_own(commands::abandon, abandoned_effects{{x.id}, "a reason"});
  }

  void control_desk() {
    const auto action = random_.chance(70)   ? actor_action::resume
                        : random_.chance(70) ? actor_action::pause
                                             : actor_action::erase;
    propose_own(commands::control_actor, actor_control{action, any_desk()});
  }
  void handle_dead_letters() {
    propose_own(commands::dead_letters,
                messaging::dead_letter_order{random_.chance(40), random_.below(20), UINT64_MAX});
  }
  void hold() {
    const auto action = static_cast<messaging::hold_action>(random_.below(3));
    propose_own(commands::hold, messaging::hold{action, 1 + random_.below(2), 200});
  }
  /// Imports the next part of an earlier export. Some runs are never finished.
  void import_desks() {
    if (unimported_.empty() || random_.chance(20)) {
      const auto page = shard.own->ask_data<data::export_page>(commands::export_states,
                                                               data::export_query{{}, 1 << 20});
      const auto block = parse_import(program_of<desk>(), page.lines, {}, {1 << 20});
      REQUIRE(block.refused() == nullptr);
      unimported_ = block.value().items;
      ++import_run_;
    }
    const auto left = std::ssize(unimported_);
    const auto end = unimported_.begin() + std::min(left, left / 2 + 2);
    data::import_batch batch{import_run_, import_run_ % 3 != 0};
    batch.items.assign(unimported_.begin(), end);
    propose_own(commands::import_actors, batch);
    unimported_.erase(unimported_.begin(), end);
  }
  void configure() {
    if (random_.chance(50))
      propose_own(commands::refill_indexes, std::tuple{});
    else
      propose_own(commands::configure_feed,
                  data::feed_settings{random_.chance(80), random_.below(5), random_.below(60)});
  }

  rng random_;
  messaging::settlement receipts_;
  std::vector<messaging::attempt_report> reports_;
  std::vector<data::import_item> unimported_;
  uint64_t import_run_ = 0;
};

} // namespace outcomes_test
