#pragma once

// An account for every name, which pays other accounts: for accounts.cpp, accounts_client.cpp and
// the test (tests/unit/examples/accounts_test.cpp).

#include <caucus/actor.hpp>

namespace accounts {

constexpr int64_t balance_max = 1'000'000'000'000;

struct account {
  int64_t cents = 0;
  /// Money that is set aside, by the cheque's id: for whom, and how much.
  std::map<uint64_t, std::pair<std::string, int64_t>> cheques;

  int64_t balance() const { return cents; }

  caucus::reply<int64_t> deposit(int64_t amount) {
    if (amount <= 0 || amount > balance_max - cents)
      return caucus::refusal{"invalid_amount", "the amount isn't positive, or the account is full"};
    return cents += amount;
  }

  caucus::reply<int64_t> transfer(caucus::call& call, const std::string& to, int64_t amount) {
    if (const auto refused = withdraw(amount))
      return *refused;
    pay(call, to, amount);
    return cents;
  }

  void refund(int64_t amount, const std::string& /*why*/) { cents += amount; }

  // A saga with a timeout. The payer sets money aside. Then either the payee cashes the cheque or
  // the timer brings the money back, and the payer's log decides which comes first.
  caucus::reply<uint64_t> cheque(caucus::call& call, const std::string& to, int64_t amount,
                                 uint32_t seconds) {
    if (const auto refused = withdraw(amount))
      return *refused;
    const auto id = call.after<&account::expire>(std::chrono::seconds{seconds}, call.next_id());
    cheques[id] = {to, amount};
    return id;
  }

  void cash(caucus::call& call, const std::string& from, uint64_t id) {
    call.tell<&account::redeem>(from, call.name(), id);
  }

  void redeem(caucus::call& call, const std::string& by, uint64_t id) {
    const auto found = cheques.find(id);
    if (found == cheques.end() || found->second.first != by)
      return;
    call.cancel(id);
    pay(call, by, found->second.second);
    cheques.erase(found);
  }

  void expire(uint64_t id) {
    if (const auto found = cheques.extract(id))
      cents += found.mapped().second;
  }

  static void define(caucus::kind<account>& kind) {
    kind.name("account");
    kind.field<&account::cents>("cents");
    kind.field<&account::cheques>("cheques");
    kind.message<&account::deposit>("deposit", "cents").expose().refuses("invalid_amount");
    kind.message<&account::transfer>("transfer", "to", "cents")
      .expose()
      .refuses("invalid_amount")
      .refuses("low_balance");
    kind.message<&account::balance>("balance").expose();
    kind.message<&account::cheque>("cheque", "to", "cents", "seconds")
      .expose()
      .refuses("invalid_amount")
      .refuses("low_balance");
    kind.message<&account::cash>("cash", "from", "id").expose();
    // Accounts send these to each other, or to themselves.
    kind.message<&account::refund>("refund");
    kind.message<&account::redeem>("redeem");
    kind.message<&account::expire>("expire");
  }

private:
  std::optional<caucus::refusal> withdraw(int64_t amount) {
    if (amount <= 0 || amount > cents)
      return caucus::refusal{amount <= 0 ? "invalid_amount" : "low_balance",
                             "the amount isn't positive, or the balance is too low"};
    cents -= amount;
    return std::nullopt;
  }

  /// The deposit is executed exactly once. If it is refused, the money comes back.
  static void pay(caucus::call& call, const std::string& to, int64_t amount) {
    call.ask<&account::deposit>(to, amount).or_else<&account::refund>(amount);
  }
};

} // namespace accounts
