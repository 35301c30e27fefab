#pragma once

// The service of accounts.hpp in the form with atoms. Both store the same bytes.

#include <caucus/replicated.hpp>
#include <caucus/versioned.hpp>
#include <map>

CAF_BEGIN_TYPE_ID_BLOCK(accounts, caf::first_custom_type_id + 40)
CAF_ADD_ATOM(accounts, accounts, deposit_atom, "deposit")
CAF_ADD_ATOM(accounts, accounts, transfer_atom, "transfer")
CAF_ADD_ATOM(accounts, accounts, balance_atom, "balance")
CAF_ADD_ATOM(accounts, accounts, refund_atom, "refund")
CAF_ADD_ATOM(accounts, accounts, cheque_atom, "cheque")
CAF_ADD_ATOM(accounts, accounts, cash_atom, "cash")
CAF_ADD_ATOM(accounts, accounts, redeem_atom, "redeem")
CAF_ADD_ATOM(accounts, accounts, expire_atom, "expire")
CAF_END_TYPE_ID_BLOCK(accounts)

namespace accounts {

using account_actor = caucus::interface<
  caf::result<int64_t>(deposit_atom, int64_t),               // cents → balance
  caf::result<int64_t>(transfer_atom, std::string, int64_t), // to, cents → balance
  caf::result<int64_t>(balance_atom),
  caf::result<uint64_t>(cheque_atom, std::string, int64_t, uint32_t), // to, cents, seconds → id
  caf::result<void>(cash_atom, std::string, uint64_t),                // from, id
  // Accounts send these to each other, or to themselves.
  caf::result<void>(refund_atom, int64_t, std::string),
  caf::result<void>(redeem_atom, std::string, uint64_t), caf::result<void>(expire_atom, uint64_t)>;

constexpr int64_t balance_max = 1'000'000'000'000;

struct account {
  int64_t cents = 0;
  /// Money that is set aside, by the cheque's id: for whom, and how much.
  std::map<uint64_t, std::pair<std::string, int64_t>> cheques;
};

template <class F>
auto inspect(F& f, account& x) {
  return caucus::versioned<1>(f, "account", caucus::field("cents", x.cents),
                              caucus::field("cheques", x.cheques));
}

inline caf::error refusal(const char* why) {
  return caf::make_error(caf::sec::invalid_argument, why);
}

/// The deposit is executed exactly once. If it is refused, the money comes back.
inline void pay(caucus::effects& out, const std::string& to, int64_t cents) {
  out.ask(caucus::named<account_actor>("account", to), deposit_atom_v, cents)
    .or_else(refund_atom_v, cents);
}

inline auto make_account() {
  using caucus::effects;
  using std::string;
  return caucus::replicated<account_actor, account>()
    .command([](account& x, deposit_atom, int64_t cents) -> caf::result<int64_t> {
      if (cents <= 0 || cents > balance_max - x.cents)
        return refusal("the amount isn't positive, or the account is full");
      return x.cents += cents;
    })
    .command([](account& x, effects& out, transfer_atom, const string& to,
                int64_t cents) -> caf::result<int64_t> {
      if (cents <= 0 || cents > x.cents)
        return refusal("the amount isn't positive, or the balance is too low");
      pay(out, to, cents);
      return x.cents -= cents;
    })
    .command([](account& x, refund_atom, int64_t cents, const string&) { x.cents += cents; })
    .query([](const account& x, balance_atom) { return x.cents; })

    // A saga with a timeout. The payer sets money aside. Then either the payee cashes the cheque or
    // the timer brings the money back, and the payer's log decides which comes first.
    .command([](account& x, effects& out, cheque_atom, const string& to, int64_t cents,
                uint32_t seconds) -> caf::result<uint64_t> {
      if (cents <= 0 || cents > x.cents)
        return refusal("the amount isn't positive, or the balance is too low");
      const auto id = out.after(std::chrono::seconds{seconds}, expire_atom_v, out.next_id());
      x.cents -= cents;
      x.cheques[id] = {to, cents};
      return id;
    })
    .command([](account&, effects& out, cash_atom, const string& from, uint64_t id) {
      out.tell(caucus::named<account_actor>("account", from), redeem_atom_v, string{out.name()},
               id);
    })
    .command([](account& x, effects& out, redeem_atom, const string& by, uint64_t id) {
      const auto cheque = x.cheques.find(id);
      if (cheque == x.cheques.end() || cheque->second.first != by)
        return;
      out.cancel(id);
      pay(out, by, cheque->second.second);
      x.cheques.erase(cheque);
    })
    .command([](account& x, expire_atom, uint64_t id) {
      if (const auto cheque = x.cheques.extract(id))
        x.cents += cheque.mapped().second;
    })

    // Any program can call these over HTTP. The other messages stay among the accounts.
    .expose(deposit_atom_v, "cents")
    .expose(transfer_atom_v, "to", "cents")
    .expose(balance_atom_v)
    .expose(cheque_atom_v, "to", "cents", "seconds")
    .expose(cash_atom_v, "from", "id");
}

} // namespace accounts
