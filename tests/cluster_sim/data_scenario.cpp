#include "tests/cluster_sim/data_scenario.hpp"

namespace caucus::cluster_sim {

namespace {

using namespace std::chrono_literals;

program inventory_program(uint64_t seed) {
  return {[seed](node_options& options) {
            options.snapshot_entries = 20 + seed % 50;
            options.compare_entries = 20;
          },
          [](node& started) {
            if (const auto offered = started.offer_actors<inventory::product>({.shards = 3});
                !offered)
              throw violation{offered.reason().what};
          }};
}

} // namespace

data_scenario::data_scenario(uint64_t seed, tally& counts)
  : accident_scenario{seed, counts, inventory_program(seed)} {}

void data_scenario::start_feed() {
  if (post_as_operator("/v1/kinds/product/feed", "state=on") != 200)
    throw violation{"the feed doesn't start"};
}

void data_scenario::change_product(int32_t price) {
  const auto name = std::to_string(random_.below(20));
  auto& possible =
    histories_.try_emplace(name, std::set<std::vector<int32_t>>{std::vector<int32_t>{}})
      .first->second;
  if (uncertain_.contains(name)) // The unknown command could overtake this one.
    return;
  const bool erases = random_.chance(15);
  auto next = erases ? std::vector<int32_t>{} : *possible.begin();
  if (!erases)
    next.push_back(price);
  const auto sent = erases ? products()[name].send<&product::discontinue>()
                           : products()[name].send<&product::offer>("tea", price);
  cluster_.pass(std::chrono::milliseconds{random_.below(3)});
  if (random_.chance(8))
    cause_accident();
  if (!cluster_.pass_until([&] { return sent.is_ready(); }, 4s))
    heal();
  const auto outcome = await(sent);
  if (outcome)
    possible = {next};
  if (outcome.is_unknown()) {
    possible.insert(next);
    uncertain_.insert(name);
  }
  if (!outcome || erases)
    return;
  const auto found = await(products().search<&product::shelf>().equal("tea").equal(price).names());
  if (found.is_refused() || (found && found->items != std::vector{name}))
    throw violation{"a search misses an acknowledged command"};
  ++counts_[found ? "searches" : "failed searches"];
}

void data_scenario::consume() {
  const auto page = await(products().changes(cursor_));
  if (page.is_refused())
    throw violation{page.message()};
  if (!page)
    return;
  for (const auto& change : page->items) {
    ++counts_["changes"];
    if (!change.state) {
      copy_.erase(change.name);
      continue;
    }
    auto& known = copy_[change.name];
    if (cursor_ != "states" && change.state->prices.size() != known.second + 1)
      throw violation{"the feed skips or repeats a change"};
    known = {change.state->cents, change.state->prices.size()};
  }
  cursor_ = page->cursor;
}

void data_scenario::check_products() {
  std::map<int32_t, std::string> by_price;
  for (const auto& entry : histories_) {
    const auto prices = *await(products()[entry.first].send<&product::recent_prices>());
    const auto is_shown = [&](const auto& all) {
      return std::ranges::equal(prices, std::span{all}.last(std::min<size_t>(all.size(), 10)));
    };
    if (std::ranges::none_of(entry.second, is_shown))
      throw violation{"the list of " + entry.first + " is wrong"};
    if (copy_[entry.first].first != (prices.empty() ? 0 : prices.back()))
      throw violation{"the consumer's copy of " + entry.first + " is wrong"};
    if (!prices.empty())
      by_price[prices.back()] = entry.first;
  }
  const auto found = *await(products().search<&product::shelf>().names());
  if (by_price.empty()
      || !std::ranges::equal(found.items, by_price, {}, {},
                             &decltype(by_price)::value_type::second))
    throw violation{"the index differs from the actors"};
}

void data_scenario::run() {
  cluster_.pass(10s);
  start_feed();
  for (int32_t price = 1; price <= 200; ++price) {
    change_product(price);
    if (random_.chance(10))
      consume();
  }
  heal();
  cluster_.pass(60s);
  consume();
  check_products();
  require_no_stopped_replica();
}

} // namespace caucus::cluster_sim
