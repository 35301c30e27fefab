#pragma once

// Carts that only their users can see, and orders that charge a payment provider.

#include <caucus/actor.hpp>

#include <set>

namespace checkout {

/// Its name is the subject of its owner.
struct cart {
  std::vector<std::string> items;
  std::set<std::string> guests;

  std::vector<std::string> show() const { return items; }
  uint32_t add(const std::string& item) {
    items.push_back(item);
    return static_cast<uint32_t>(items.size());
  }
  void share(const std::string& guest) { guests.insert(guest); }
  void unshare(const std::string& guest) { guests.erase(guest); }
  bool is_guest(const caucus::call& call) const { return guests.contains(call.user().subject); }

  static void define(caucus::kind<cart>& kind) {
    kind.name("cart").field<&cart::items>("items").field<&cart::guests>("guests");
    kind.message<&cart::is_guest>("is_guest");
    kind.message<&cart::show>("show").allow_owner().allow_role("staff").allow_if<&cart::is_guest>();
    kind.message<&cart::add>("add", "item").allow_owner().allow_if<&cart::is_guest>();
    kind.message<&cart::share>("share", "guest").allow_owner();
    kind.message<&cart::unshare>("unshare", "guest").allow_owner();
  }
};

struct charge {
  int64_t cents = 0;

  static void define(caucus::fields<charge>& type) {
    type.name("charge").field<&charge::cents>("cents");
  }
};

struct receipt {
  std::string id;

  static void define(caucus::fields<receipt>& type) {
    type.name("receipt").field<&receipt::id>("id");
  }
};

struct order {
  std::vector<std::string> events;

  caucus::reply<void> place(caucus::call& call, int64_t cents) {
    if (call.exists())
      return caucus::refusal{"already_placed", "this order has been placed", 409};
    call.post<receipt>("payments", {"/orders/{}/charges", call.name()}, charge{cents})
      .then<&order::paid>()
      .or_else<&order::unpaid>();
    return {};
  }
  void paid(const receipt& answer) { events.push_back("paid: " + answer.id); }
  void unpaid(const caucus::call_failure& failure) {
    events.push_back((failure.is_unknown ? "unknown: " : "declined: ") + failure.message);
  }
  std::vector<std::string> history() const { return events; }

  static void define(caucus::kind<order>& kind) {
    kind.name("order").field<&order::events>("events");
    kind.message<&order::place>("place", "cents").expose().refuses("already_placed", 409);
    kind.message<&order::paid>("paid");
    kind.message<&order::unpaid>("unpaid");
    kind.message<&order::history>("history").expose();
  }
};

} // namespace checkout
