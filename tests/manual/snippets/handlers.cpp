// States and handlers that the pages for developers show. This file is compiled, but never run.

#include <caucus/node.hpp>
#include <caucus/shared_map.hpp>
#include <set>

struct receipt {
  int64_t paid = 0;
};

template <class F>
auto inspect(F& f, receipt& result) {
  return caucus::versioned<1>(f, "receipt", caucus::field("paid", result.paid));
}

CAF_BEGIN_TYPE_ID_BLOCK(shop, caf::first_custom_type_id)
CAF_ADD_ATOM(shop, shop, pay_atom, "pay") // Block, namespace, C++ name, text.
CAF_ADD_TYPE_ID(shop, (receipt))
CAF_END_TYPE_ID_BLOCK(shop)

CAF_BEGIN_TYPE_ID_BLOCK(billing, caf::first_custom_type_id + 10)
CAF_ADD_ATOM(billing, billing, issue_atom, "issue")
CAF_ADD_ATOM(billing, billing, settle_atom, "settle")
CAF_ADD_ATOM(billing, billing, overdue_atom, "overdue")
CAF_ADD_ATOM(billing, billing, remind_atom, "remind")
CAF_END_TYPE_ID_BLOCK(billing)

CAF_BEGIN_TYPE_ID_BLOCK(bank, caf::first_custom_type_id + 20)
CAF_ADD_ATOM(bank, bank, deposit_atom, "deposit")
CAF_ADD_ATOM(bank, bank, transfer_atom, "transfer")
CAF_ADD_ATOM(bank, bank, arrived_atom, "arrived")
CAF_ADD_ATOM(bank, bank, refund_atom, "refund")
CAF_END_TYPE_ID_BLOCK(bank)

namespace shop {

using order_actor = caucus::interface<caf::result<receipt>(pay_atom, std::string, int64_t)>;

struct order {
  int64_t paid = 0;
  std::set<std::string> payment_ids;
};

template <class F>
auto inspect(F& f, order& state) {
  return caucus::versioned<1>(f, "order", caucus::field("paid", state.paid),
                              caucus::field("payment_ids", state.payment_ids));
}

auto make_order() {
  return caucus::replicated<order_actor, order>().command(
    [](order& state, pay_atom, const std::string& payment_id, int64_t cents) {
      if (state.payment_ids.insert(payment_id).second) // Otherwise this is a retry.
        state.paid += cents;
      return receipt{state.paid};
    });
}

using raffle_actor =
  caucus::interface<caf::result<uint64_t>(caf::tick_atom), caf::result<uint64_t>(caf::get_atom)>;

struct raffle {
  uint64_t winner = 0;
  std::chrono::system_clock::time_point drawn_at;

  uint64_t operator()(const caucus::context& context, caf::tick_atom) { // A command.
    drawn_at = context.time();
    return winner = context.random_below(1000);
  }
  uint64_t operator()(caf::get_atom) const { return winner; } // A query.
};

template <class F>
auto inspect(F& f, raffle& state) {
  return caucus::versioned<1>(f, "raffle", caucus::field("winner", state.winner),
                              caucus::field("drawn_at", state.drawn_at));
}

auto make_raffle() { return caucus::replicated<raffle_actor, raffle>().by_class(); }

} // namespace shop

namespace billing {

using invoice_actor =
  caucus::interface<caf::result<void>(issue_atom, int64_t), caf::result<void>(settle_atom),
                    caf::result<void>(overdue_atom)>;

struct invoice {
  int64_t cents = 0;
  uint64_t timer = 0;
};

template <class F>
auto inspect(F& f, invoice& state) {
  return caucus::versioned<1>(f, "invoice", caucus::field("cents", state.cents),
                              caucus::field("timer", state.timer));
}

auto make_invoice() {
  return caucus::replicated<invoice_actor, invoice>()
    .command([](invoice& state, caucus::effects& out, issue_atom, int64_t cents) {
      state.cents = cents;
      state.timer = out.after(std::chrono::hours{24}, overdue_atom_v);
    })
    .command([](invoice& state, caucus::effects& out, settle_atom) {
      state.cents = 0;
      out.cancel(state.timer);
    })
    .command([](invoice& state, caucus::effects& out, overdue_atom) {
      out.send("host4:7401", remind_atom_v, out.next_id(), state.cents);
    });
}

} // namespace billing

namespace bank {

using account_actor = caucus::interface<
  caf::result<int64_t>(deposit_atom, int64_t),            // cents; returns the balance
  caf::result<void>(transfer_atom, std::string, int64_t), // receiver, cents
  caf::result<void>(arrived_atom, int64_t, int64_t),      // cents, the result of the deposit
  caf::result<void>(refund_atom, int64_t, std::string)>;  // cents, the error of the deposit

struct account {
  int64_t cents = 0;
  int64_t in_transit = 0;
};

template <class F>
auto inspect(F& f, account& state) {
  return caucus::versioned<1>(f, "account", caucus::field("cents", state.cents),
                              caucus::field("in_transit", state.in_transit));
}

void deposit_without_answer(caucus::effects& out, const std::string& to, int64_t cents) {
  out.tell(caucus::named<account_actor>("account", to), deposit_atom_v, cents);
}

auto make_account() {
  return caucus::replicated<account_actor, account>()
    .command([](account& state, deposit_atom, int64_t cents) -> caf::result<int64_t> {
      if (cents > 1'000'000'000'000 - state.cents)
        return caf::make_error(caf::sec::invalid_argument, "the account is full");
      return state.cents += cents;
    })
    .command([](account& state, caucus::effects& out, transfer_atom, const std::string& to,
                int64_t cents) {
      state.cents -= cents;
      state.in_transit += cents;
      out.ask(caucus::named<account_actor>("account", to), deposit_atom_v, cents)
        .then(arrived_atom_v, cents)
        .or_else(refund_atom_v, cents);
    })
    .command(
      [](account& state, arrived_atom, int64_t cents, int64_t) { state.in_transit -= cents; })
    .command([](account& state, refund_atom, int64_t cents, const std::string&) {
      state.in_transit -= cents;
      state.cents += cents;
    });
}

} // namespace bank

namespace upgraded {

using counter_actor = caucus::interface<caf::result<int64_t>(caf::add_atom, int64_t)>;

struct wallet {
  int64_t cents = 0;
};

template <class F>
auto inspect(F& f, wallet& state) {
  const auto read_old = [&](int32_t old) { state.cents = old; };
  const auto write_old = [&] { return static_cast<int32_t>(state.cents); };
  return caucus::versioned<3>(f, "wallet", caucus::removed<1, 3, int32_t>(read_old, write_old),
                              caucus::since<3>("cents", state.cents));
}

struct counter_state {
  int64_t count = 0;
};

template <class F>
auto inspect(F& f, counter_state& state) {
  return caucus::versioned<1>(f, "counter", caucus::field("count", state.count));
}

auto make_counter() {
  return caucus::replicated<counter_actor, counter_state>()
    .command([](counter_state& state, const caucus::context& context, caf::add_atom, int64_t n) {
      if (context.version() >= 2 && n < 0) // Version 2 ignores negative numbers.
        return state.count;
      return state.count += n;
    })
    .version(2);
}

auto make_wallet() {
  return caucus::replicated<counter_actor, wallet>().command(
    [](wallet& state, caf::add_atom, int64_t cents) { return state.cents += cents; });
}

} // namespace upgraded

namespace large {

using phone_book_actor =
  caucus::interface<caf::result<void>(caf::put_atom, std::string, std::string)>;

struct phone_book {
  caucus::shared_map<std::string, std::string> numbers;

  void operator()(caf::put_atom, const std::string& name, const std::string& number) {
    numbers[name] = number;
  }
};

template <class F>
auto inspect(F& f, phone_book& state) {
  return caucus::versioned<1>(f, "phone_book", caucus::field("numbers", state.numbers));
}

auto make_phone_book() { return caucus::replicated<phone_book_actor, phone_book>().by_class(); }

using savings_actor = caucus::interface<caf::result<int64_t>(caf::add_atom, int64_t)>;

struct savings {
  int64_t balance = 0;
  uint64_t index = 0;

  explicit savings(const std::string& actor_name); // Yours: loads this node's data of that actor.
  void store() const; // Yours: stores the balance and the index together, or neither.

  uint64_t applied_index() const { return index; } // 0 if nothing is stored yet.

  int64_t operator()(const caucus::context& context, caf::add_atom, int64_t amount) {
    balance += amount;
    index = context.index();
    store();
    return balance;
  }
};

template <class F>
auto inspect(F& f, savings& state) {
  auto result = caucus::versioned<1>(f, "savings", caucus::field("balance", state.balance),
                                     caucus::field("index", state.index));
  if constexpr (F::is_loading)
    state.store();
  return result;
}

auto make_savings() { return caucus::replicated<savings_actor, savings>().by_class(); }

} // namespace large

/// Some mistakes in a definition show only when a node is given it.
void spawn_all(caucus::node& node) {
  node.spawn_replicated("order", shop::make_order());
  node.spawn_replicated("raffle", shop::make_raffle());
  node.spawn_replicated("invoice", billing::make_invoice());
  node.spawn_replicated("account", bank::make_account());
  node.spawn_replicated("counter", upgraded::make_counter());
  node.spawn_replicated("wallet", upgraded::make_wallet());
  node.spawn_replicated("phone_book", large::make_phone_book());
  node.spawn_replicated("savings", large::make_savings());
}
