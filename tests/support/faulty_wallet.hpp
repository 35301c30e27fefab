#pragma once

// One actor in several builds, each with a mistake that programmers make.

#include "caucus/local_messages.hpp"
#include "caucus/replicated.hpp"

#include <cstdlib>
#include <ctime>
#include <thread>

CAUCUS_BEGIN_LOCAL_MESSAGES(wallets, 790)
CAF_ADD_ATOM(wallets, wallets, pay_atom, "pay")
CAF_ADD_ATOM(wallets, wallets, cents_atom, "cents")
CAF_ADD_ATOM(wallets, wallets, bonus_atom, "bonus")
CAF_ADD_ATOM(wallets, wallets, act_atom, "act")
CAUCUS_END_LOCAL_MESSAGES(wallets)

namespace wallets {

enum class build : uint8_t {
  correct,
  swapped_fields,
  higher_fee,
  without_bonus,
  without_payments,
  with_visits
};

using wallet_actor =
  caucus::interface<caf::result<int32_t>(pay_atom, int32_t), caf::result<int32_t>(cents_atom),
                    caf::result<void>(act_atom, std::string, std::string)>;
using bonus_wallet_actor =
  caucus::interface<caf::result<int32_t>(pay_atom, int32_t), caf::result<int32_t>(cents_atom),
                    caf::result<void>(act_atom, std::string, std::string),
                    caf::result<int32_t>(bonus_atom)>;

template <build Build>
struct wallet {
  int32_t cents = 0;
  int32_t points = 0;
  int32_t visits = 0;
};

template <class F, build Build>
auto inspect(F& f, wallet<Build>& x) {
  using caucus::field;
  if constexpr (Build == build::swapped_fields)
    return caucus::versioned<1>(f, "wallet", field("points", x.points), field("cents", x.cents));
  else if constexpr (Build == build::with_visits)
    return caucus::versioned<2>(f, "wallet", field("cents", x.cents), field("points", x.points),
                                caucus::since<2>("visits", x.visits));
  else
    return caucus::versioned<1>(f, "wallet", field("cents", x.cents), field("points", x.points));
}

/// Reads something that differs between replicas. Returns 0 for any other `source`.
inline int32_t read_from(const std::string& source) {
  using std::chrono::system_clock;
  static int32_t calls = 0;
  if (source == "clock")
    return static_cast<int32_t>(system_clock::now().time_since_epoch().count() % 1'000'000'000);
  if (source == "date")
    return static_cast<int32_t>(
      std::chrono::floor<std::chrono::days>(system_clock::now()).time_since_epoch().count());
  if (source == "time")
    return static_cast<int32_t>(std::time(nullptr) / 86400);
  if (source == "rand")
    return std::rand() / 2; // NOLINT(cert-msc30-c,cert-msc50-cpp,concurrency-mt-unsafe)
  return source == "global" ? ++calls : 0;
}

/// The deeds with many messages or timers.
inline void multiply(caucus::effects& out, const std::string& deed, const std::string& other) {
  const std::string own_name{out.name()};
  for (int i = 0; i < 4096 && deed == "sprout"; ++i)
    out.after(std::chrono::days{i}, act_atom_v, deed, other);
  for (int i = 0; i < 4 && deed == "flood"; ++i)
    out.tell(caucus::named<wallet_actor>("wallet", other), act_atom_v, deed, own_name);
  for (int i = 0; i < 1000 && deed == "make timers"; ++i)
    out.after(std::chrono::days{1 + i}, pay_atom_v, int32_t{2});
  for (int i = 0; i < 1000 && deed == "make actors"; ++i)
    out.tell(caucus::named<wallet_actor>("wallet", own_name + "-" + std::to_string(i)), pay_atom_v,
             2);
}

/// Sends a deed between two payments, to another named actor or else to the group "own".
inline void relay(caucus::effects& out, const std::string& deed, const std::string& other) {
  const auto receiver = other.empty() ? caucus::group_named<wallet_actor>("own")
                                      : caucus::named<wallet_actor>("wallet", other);
  out.tell(receiver, pay_atom_v, 8);
  out.tell(receiver, act_atom_v, deed, "");
  out.tell(receiver, pay_atom_v, 8);
}

/// `other` names another actor, for the deeds that need one.
inline void act(int32_t& cents, caucus::effects& out, const std::string& deed,
                const std::string& other) {
  const auto receiver = caucus::named<wallet_actor>("wallet", other);
  if (deed == "abort")
    std::abort();
  while (deed == "loop")
    std::this_thread::sleep_for(std::chrono::seconds{1});
  if (deed == "throw")
    throw std::runtime_error{"as wished"};
  if (deed == "give")
    out.tell(receiver, pay_atom_v, 8);
  if (deed == "upset")
    out.tell(receiver, act_atom_v, "throw", "");
  if (deed == "send")
    out.send(other, pay_atom_v, int32_t{3});
  if (deed == "never")
    out.after(std::chrono::years{1000}, pay_atom_v, int32_t{1000});
  if (deed == "soon")
    out.after(std::chrono::milliseconds{200}, pay_atom_v, int32_t{3});
  if (deed == "monthly") {
    ++cents;
    out.after(std::chrono::days{30}, act_atom_v, deed, other);
  }
  if (deed.starts_with("relay "))
    relay(out, deed.substr(deed.find(' ') + 1), other);
  multiply(out, deed, other);
  cents += read_from(deed);
}

/// A payment costs a fee of one cent.
template <build Build = build::correct>
auto make_wallet() {
  using state = wallet<Build>;
  constexpr bool has_bonus = Build != build::without_bonus;
  const auto common =
    caucus::replicated<std::conditional_t<has_bonus, bonus_wallet_actor, wallet_actor>, state>()
      .command([](state& x, pay_atom, int32_t cents) {
        if (Build == build::without_payments)
          throw std::runtime_error{"no payments"};
        ++x.points;
        ++x.visits;
        return x.cents += cents - (Build == build::higher_fee ? 2 : 1);
      })
      .query([](const state& x, cents_atom) { return x.cents; })
      .command([](state& x, caucus::effects& out, act_atom, const std::string& deed,
                  const std::string& other) { act(x.cents, out, deed, other); });
  if constexpr (has_bonus)
    return common.command([](state& x, bonus_atom) { return x.cents += 5; });
  else
    return common.version(2);
}

} // namespace wallets
