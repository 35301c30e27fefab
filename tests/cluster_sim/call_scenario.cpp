#include "tests/cluster_sim/call_scenario.hpp"

#include "apps/examples/checkout.hpp"

namespace caucus::cluster_sim {

namespace {

using namespace std::chrono_literals;

constexpr uint64_t ordering_nodes = 3;

program ordering_program() {
  return {[](node_options& options) {
            options.snapshot_entries = 50;
            options.compare_entries = 20;
          },
          [](node& started) {
            if (const auto offered = started.offer_actors<checkout::order>({.shards = 4}); !offered)
              throw violation{offered.reason().what};
          }};
}

actor_ref<checkout::order> find_order(machines& cluster, size_t number) {
  const auto key = *std::next(cluster.running().begin(),
                              static_cast<ptrdiff_t>(number % cluster.running().size()));
  return node{cluster.node_of(key).shared_from_this()}.actor<checkout::order>(
    std::to_string(number));
}

} // namespace

call_scenario::call_scenario(uint64_t seed, tally& counts)
  : random_{seed}, counts_{counts}, cluster_{seed, ordering_nodes, false, ordering_program()} {
  cluster_.answer_calls("payments", std::bind_front(&call_scenario::answer, this),
                        {.timeout = 2s, .retry_for = 15s, .concurrency = 1U << (3 + seed % 4)});
}

testing::service_answer call_scenario::answer(const testing::service_request& request) {
  using fault = testing::service_fault;
  auto& record = provider_[request.target];
  record.keys.insert(request.key);
  const std::chrono::milliseconds delay{random_.below(1500)};
  if (random_.chance(10))
    return {.fault = fault::unreachable};
  if (random_.chance(30)) // Like a gateway, which doesn't know of earlier charges.
    return {.status = std::array<uint16_t, 3>{403, 429, 503}.at(random_.below(3)), .delay = delay};
  record.is_charged = true;
  if (random_.chance(20))
    return {.fault = random_.chance(50) ? fault::lost : fault::repeated};
  return {200, R"({"id":")" + request.key + R"("})", delay};
}

template <class T>
response<T> call_scenario::await(const future_response<T>& future) {
  cluster_.settle();
  if (!cluster_.pass_until([&] { return future.is_ready(); }, 120s))
    throw violation{"a request gets no answer"};
  return future.wait();
}

void call_scenario::place_order() {
  placed_.push_back(find_order(cluster_, placed_.size()).send<&checkout::order::place>(5));
}

void call_scenario::heal() {
  cluster_.network().heal_all();
  for (uint64_t key = 1; key <= ordering_nodes; ++key)
    if (!cluster_.is_running(key) && !cluster_.try_start(key, key))
      throw violation{"a node doesn't start"};
}

void call_scenario::cause_accident() {
  const auto key = 1 + random_.below(ordering_nodes);
  if (random_.chance(50) || !cluster_.is_running(key) || cluster_.running().size() == 1)
    return heal();
  if (random_.chance(40)) {
    cluster_.network().cut(node_id{key}, node_id{key % ordering_nodes + 1});
    ++counts_["cut links"];
    return;
  }
  cluster_.power_off(key);
  ++counts_["power failures"];
  if (random_.chance(30) && !std::exchange(has_wiped_, true)) {
    cluster_.wipe(key);
    ++counts_["wiped disks"];
  }
}

void call_scenario::check_order(size_t number) {
  const auto require = [number](bool holds, const std::string& otherwise) {
    if (!holds)
      throw violation{"order " + std::to_string(number) + " " + otherwise};
  };
  const auto placed = await(placed_[number]);
  const auto events = *await(find_order(cluster_, number).send<&checkout::order::history>());
  const auto& record = provider_["/orders/" + std::to_string(number) + "/charges"];
  if (!placed && events.empty() && record.keys.empty())
    return;
  require(placed || placed.is_unknown(), "wasn't executed, but has made a call");
  require(events.size() == 1, "has handled " + std::to_string(events.size()) + " answers");
  require(record.keys.size() == 1 && keys_.insert(*record.keys.begin()).second,
          "doesn't have exactly one key of its own");
  const auto verdict = events[0].substr(0, events[0].find(':'));
  require(verdict != "paid" || events[0].ends_with(*record.keys.begin()),
          "has the receipt of another one");
  require(verdict != "declined" || !record.is_charged, "was charged, but has heard that it wasn't");
  ++counts_[verdict + " orders"];
}

void call_scenario::run() {
  cluster_.pass(10s);
  for (int step = 0; step < 300; ++step) {
    place_order();
    if (random_.chance(8))
      cause_accident();
    cluster_.pass(std::chrono::milliseconds{random_.below(300)});
  }
  heal();
  cluster_.pass(120s);
  for (size_t number = 0; number < placed_.size(); ++number)
    check_order(number);
  if (keys_.empty())
    throw violation{"no order has reached the provider"};
  if (cluster_.log().find("event=quarantined") != std::string::npos)
    throw violation{"a replica has stopped"};
}

} // namespace caucus::cluster_sim
