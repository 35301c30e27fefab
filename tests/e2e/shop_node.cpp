// One program in two builds, by SHOP_RELEASE. It offers named shops and opens one of its own, or is
// only a client if CAUCUS_NODES is set. It answers each line of its input with one line:
//
//   load            orders from now on, on a thread for each of eight shops of its own
//   report          stops that; tells "ORDERS FAILURES", after a check of each shop's bill
//   audit NAME      the second release's new message; "_" is the program's own shop

#include "tests/support/shop.hpp"

#include <caf/scoped_actor.hpp>
#include <caucus/config.hpp>
#include <caucus/connect.hpp>
#include <iostream>
#include <sstream>
#include <thread>
#include <unistd.h>

namespace {

using namespace shops;

#if defined(SHOP_RELEASE) && SHOP_RELEASE == 1
namespace release = first;
const auto make_shop = make_first;
#else
namespace release = second;
const auto make_shop = make_second;
#endif

using release::shop_actor;

class shopper {
public:
  shopper(caf::actor_system& system, caucus::named_actors<shop_actor> named, shop_actor own)
    : system_{system}, named_{std::move(named)}, own_{std::move(own)} {}

  std::string run(const std::string& line) {
    constexpr int buyers = 8;
    if (line.starts_with("audit "))
      return audit(line == "audit _" ? own_ : named_[line.substr(6)]);
    if (line == "report") {
      threads_.clear();
      return std::to_string(orders_) + " " + std::to_string(failures_);
    }
    for (int i = 0; i < buyers; ++i)
      threads_.emplace_back(
        [this, name = "careful-" + std::to_string(::getpid()) + "-"
                      + std::to_string(next_++)](const std::stop_token& stop) { buy(name, stop); });
    return "ok";
  }

private:
  template <class Result, class... Args>
  std::optional<Result> ask(const caf::scoped_actor& self, const shop_actor& shop, Args... args) {
    std::optional<Result> answer;
    self->request(shop, caf::infinite, args...)
      .receive([&](const Result& x) { answer = x; },
               [&](const caf::error& why) { fail(caucus::render(system_, why)); });
    return answer;
  }

  void fail(const std::string& why) {
    ++failures_;
    std::cerr << "failure: " + why + "\n";
  }

  void buy(const std::string& name, const std::stop_token& stop) {
    const caf::scoped_actor self{system_};
    const release::item what{2};
    int64_t owed = 0;
    while (!stop.stop_requested()) {
      owed += what.cents;
      const auto billed = ask<release::bill>(self, named_[name], order_atom_v, what);
      const auto quoted = ask<int64_t>(self, named_[name], quote_atom_v, what);
      if (billed && quoted && (billed->owed != owed || *quoted != owed + what.cents))
        fail("shop " + name + " has a wrong bill");
      if (const auto shared = ask<release::bill>(self, own_, order_atom_v, what);
          shared && shared->owed % 2 != 0)
        fail("the shared shop has a wrong bill");
      self->request(named_[name], caf::infinite, pass_atom_v, name + "-passed", what)
        .receive([] {}, [&](const caf::error& why) { fail(caucus::render(system_, why)); });
      ++orders_;
      std::this_thread::sleep_for(std::chrono::milliseconds{20});
    }
    constexpr int looks_max = 600;
    for (int i = 0; i < looks_max; ++i, std::this_thread::sleep_for(std::chrono::milliseconds{100}))
      if (const auto passed = ask<release::bill>(self, named_[name + "-passed"], bill_atom_v);
          !passed || passed->owed == owed)
        return;
    fail("the messages of shop " + name + " haven't all arrived once");
  }

  std::string audit([[maybe_unused]] const shop_actor& shop) {
    std::string answer = "unknown to this program";
#if !defined(SHOP_RELEASE) || SHOP_RELEASE != 1
    caf::scoped_actor {
      system_
      } -> request(shop, caf::infinite, audit_atom_v)
        .receive([&](uint64_t count) { answer = std::to_string(count); },
                 [&](const caf::error& why) {
                   answer = (caucus::is_not_executed(why) ? "refused " : "unknown ")
                            + caucus::render(system_, why);
                 });
#endif
    return answer;
  }

  caf::actor_system& system_;
  const caucus::named_actors<shop_actor> named_;
  const shop_actor own_;
  std::atomic<uint64_t> orders_{0};
  std::atomic<uint64_t> failures_{0};
  int next_ = 0;
  std::vector<std::jthread> threads_;
};

void serve(shopper& commands) {
  for (std::string line; std::getline(std::cin, line);)
    std::cout << commands.run(line) << std::endl;
}

void run_client(caf::actor_system& system, const std::string& list) {
  std::vector<std::string> nodes;
  std::istringstream items{list};
  for (std::string one; std::getline(items, one, ',');)
    nodes.push_back(one);
  shopper commands{system, caucus::connect_actors<shop_actor>(system, "shop", nodes),
                   caucus::connect<shop_actor>(system, "main", nodes)};
  std::cout << "0 client" << std::endl;
  serve(commands);
  std::quick_exit(0);
}

void caf_main(caf::actor_system& system, const caucus::config&) {
  if (const auto* nodes = std::getenv("CAUCUS_NODES"))
    run_client(system, nodes);
  auto node = caucus::node::start(system);
  const auto offered =
    node ? node->offer_actors("shop", make_shop(), {.shards = 8}) : node.reason();
  if (!offered) {
    std::cout << "failed " << offered.reason().what << std::endl;
    std::quick_exit(1);
  }
  shopper commands{system, node->actors<shop_actor>("shop"),
                   node->spawn_replicated("main", make_shop())};
  std::cout << node->id().value() << ' ' << to_string(node->address()) << std::endl;
  serve(commands);
  node->stop();
  std::quick_exit(0);
}

} // namespace

CAF_MAIN()
