#pragma once

#include "tests/cluster_sim/scenario.hpp"
#include "tests/support/faulty_wallet.hpp"
#include <caf/event_based_actor.hpp>

namespace caucus::cluster_sim {

/// One seed's run in which a faulty program is deployed, while machines lose power and disks. The
/// status must name the mistake, another kind must keep serving, and nothing may be lost.
class mistake_scenario {
public:
  mistake_scenario(uint64_t seed, tally& counts);

  /// Throws `violation`.
  void run();
  [[nodiscard]] const std::string& final_log() const { return cluster_.log(); }

private:
  enum class ending : uint8_t { orderly_stop, power_failure, lost_disk };
  using answer = std::shared_ptr<std::optional<caf::expected<int32_t>>>;

  // mistake_scenario_faults.cpp
  void change_layout();
  void change_handler_on_one_machine();
  void change_handler_with_new_disks();
  void read_global();
  void remove_message();
  void flood();
  void throw_in_handler();
  void refuse_to_skip_executed_command();
  /// Does what `caucus skip` does, but only so many of its requests. Returns the refusal.
  std::string skip(size_t requests_max = SIZE_MAX);

  // mistake_scenario.cpp
  program make_program();
  void restart(uint64_t key, ending how, wallets::build next);
  void restart_all(ending how, wallets::build next);
  void maybe_fail_power(uint64_t key);
  [[nodiscard]] uint64_t any_machine(uint64_t except = 0);
  [[nodiscard]] node node_on(uint64_t key) {
    return node{cluster_.node_of(key).shared_from_this()};
  }
  /// The wallet in `group_`.
  wallets::bonus_wallet_actor wallet_on(uint64_t key);

  template <class Handle, class... Args>
  answer send(const Handle& receiver, Args... args) {
    auto got = std::make_shared<answer::element_type>();
    cluster_.system().spawn(
      [=](caf::event_based_actor* self, const Handle& to) {
        self->request(to, caf::infinite, args...)
          .then([got, to](int32_t cents) { got->emplace(cents); },
                [got](const caf::error& why) { got->emplace(why); });
      },
      receiver);
    return got;
  }
  std::optional<int32_t> await_answer(const answer& x);
  void pay(uint64_t key);
  void check_cents();
  void check_bystander(uint64_t key);

  void await(const std::string& what, const std::function<bool()>& is_reached);
  void await_all_well();
  /// What `caucus status` and `caucus why` say on this machine.
  std::string read_status(uint64_t key);
  std::string read_warnings(uint64_t key);
  void await_status(uint64_t key, const std::string& words);

  const uint64_t seed_;
  rng random_;
  tally& counts_;
  wallets::build next_build_ = wallets::build::correct; ///< Of the machine that starts.
  std::string start_refusal_;                           ///< Of the last start.
  std::string group_;                                   ///< A shard, or the program's own group.
  int32_t cents_ = 0;                                   ///< As acknowledged.
  int32_t bystander_cents_ = 0;
  machines cluster_;
};

inline constexpr auto wallet_shard = "wallet/@0-of-1";
inline constexpr auto own_wallet = "own";

} // namespace caucus::cluster_sim
