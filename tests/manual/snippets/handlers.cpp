// Actor classes that the pages for developers show. This file is compiled, but never run.

#include <caucus/actor.hpp>
#include <caucus/effects.hpp>
#include <caucus/shared_map.hpp>
#include <set>

CAF_BEGIN_TYPE_ID_BLOCK(billing, caf::first_custom_type_id + 10)
CAF_ADD_ATOM(billing, billing, remind_atom, "remind")
CAF_ADD_ATOM(billing, billing, release_atom, "release")
CAF_END_TYPE_ID_BLOCK(billing)

namespace manual {

struct receipt {
  int64_t paid = 0;

  static void define(caucus::fields<receipt>& type) {
    type.name("receipt").field<&receipt::paid>("paid");
  }
};

struct order {
  int64_t paid = 0;
  std::set<std::string> payment_ids;

  receipt pay(const std::string& payment_id, int64_t cents) {
    if (payment_ids.insert(payment_id).second) // Otherwise this is a retry.
      paid += cents;
    return receipt{paid};
  }

  static void define(caucus::kind<order>& kind) {
    kind.name("order").field<&order::paid>("paid").field<&order::payment_ids>("payment_ids");
    kind.message<&order::pay>("pay");
  }
};

struct invoice {
  int64_t cents = 0;

  void issue(caucus::call& call, int64_t amount) {
    cents = amount;
    call.timer("reminder").every<&invoice::overdue>(std::chrono::hours{24});
  }
  void settle(caucus::call& call) {
    cents = 0;
    call.timer("reminder").cancel();
  }
  void overdue(caucus::call& call) {
    call.effects().send("host4:7401", billing::remind_atom_v, call.next_id(), cents);
  }

  static void define(caucus::kind<invoice>& kind) {
    kind.name("invoice").field<&invoice::cents>("cents");
    kind.message<&invoice::issue>("issue");
    kind.message<&invoice::settle>("settle");
    kind.message<&invoice::overdue>("overdue");
  }
};

struct lock {
  uint64_t token = 0;
  uint64_t watch_id = 0;

  caucus::reply<uint64_t> acquire(caucus::call& call, const std::string& holder,
                                  std::chrono::seconds lease) {
    if (watch_id != 0)
      return caucus::refusal{"locked", "the lock has a holder"};
    ++token;
    watch_id = call.effects().watch(holder, billing::release_atom_v, token);
    call.timer("lease").after<&lock::release>(lease, token);
    return token;
  }
  void release(caucus::call& call, uint64_t released_token) {
    if (released_token != token)
      return;
    call.cancel(watch_id);
    call.timer("lease").cancel();
    watch_id = 0;
  }

  static void define(caucus::kind<lock>& kind) {
    kind.name("lock").field<&lock::token>("token").field<&lock::watch_id>("watch_id");
    kind.message<&lock::acquire>("acquire");
    kind.message<&lock::release>("release");
  }
};

struct account {
  int64_t cents = 0;
  int64_t in_transit = 0;

  caucus::reply<int64_t> deposit(int64_t amount) {
    if (amount > 1'000'000'000'000 - cents)
      return caucus::refusal{"full", "the account is full"};
    return cents += amount;
  }
  void transfer(caucus::call& call, const std::string& to, int64_t amount) {
    cents -= amount;
    in_transit += amount;
    call.ask<&account::deposit>(to, amount)
      .then<&account::arrived>(amount)
      .or_else<&account::refund>(amount);
  }
  void arrived(int64_t amount, int64_t /*balance*/) { in_transit -= amount; }
  void refund(int64_t amount, const caucus::refusal& /*why*/) {
    in_transit -= amount;
    cents += amount;
  }

  static void define(caucus::kind<account>& kind) {
    kind.name("account");
    kind.field<&account::cents>("cents");
    kind.field<&account::in_transit>("in_transit");
    kind.message<&account::deposit>("deposit");
    kind.message<&account::transfer>("transfer");
    kind.message<&account::arrived>("arrived");
    kind.message<&account::refund>("refund");
  }
};

void deposit_without_answer(caucus::call& call, const std::string& to, int64_t amount) {
  call.tell<&account::deposit>(to, amount);
}

struct counter {
  int64_t count = 0;

  int64_t add(const caucus::call& call, int64_t n) {
    if (call.version() >= 2 && n < 0) // Version 2 ignores negative numbers.
      return count;
    return count += n;
  }

  static void define(caucus::kind<counter>& kind) {
    kind.name("counter").version(2);
    kind.field<&counter::count>("count");
    kind.message<&counter::add>("add");
  }
};

struct wallet {
  int64_t cents = 0;

  void read_old(int32_t old) { cents = old; }
  int32_t write_old() const { return static_cast<int32_t>(cents); }

  static void define(caucus::kind<wallet>& kind) {
    kind.name("wallet");
    kind.removed<&wallet::read_old, &wallet::write_old>(1, 3);
    kind.field<&wallet::cents>("cents").since(3);
  }
};

struct phone_book {
  caucus::shared_map<std::string, std::string> numbers;

  void put(const std::string& name, const std::string& number) { numbers[name] = number; }

  static void define(caucus::kind<phone_book>& kind) {
    kind.name("phone_book").field<&phone_book::numbers>("numbers");
    kind.message<&phone_book::put>("put");
  }
};

/// Some mistakes in a class show only when a node is given it.
int serve_all(int argc, char** argv) {
  return caucus::serve<order, invoice, lock, account, counter, wallet, phone_book>(argc, argv);
}

} // namespace manual
