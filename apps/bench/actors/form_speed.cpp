#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/measurements.hpp"
#include "caucus/actor.hpp"

namespace caucus::bench {

namespace {

constexpr uint64_t compared_actors = 10'000;

/// The state and the handlers of both forms.
struct stock {
  int64_t count = 0;
  std::string padding = std::string(87, 'x');

  int64_t put(int64_t amount) { return count += amount; }
  reply<int64_t> add(int64_t amount) {
    if (amount < 0)
      return refusal{"negative"};
    return put(amount);
  }

  static void define(kind<stock>& kind) {
    kind.name("stock").field<&stock::count>("count").field<&stock::padding>("padding");
    kind.message<&stock::put>("put");
    kind.message<&stock::add>("add");
  }
};

template <class F>
auto inspect(F& f, stock& x) {
  return versioned<1>(f, "stock", field("count", x.count), field("padding", x.padding));
}

using stock_actor = interface<caf::result<int64_t>(caf::put_atom, int64_t)>;

auto make_stock() {
  return replicated<stock_actor, stock>().command(
    [](stock& x, caf::put_atom, int64_t amount) { return x.put(amount); });
}

template <class Choose>
question with_atoms(const Choose& choose) {
  return asks_chosen<int64_t>(choose, caf::put_atom{}, int64_t{1});
}

template <auto Message, class Choose>
question with_class(const Choose& choose) {
  return [choose](caf::event_based_actor* self, const answer_handler& then) {
    choose()
      .template request<Message>(self, caf::infinite, 1)
      .then([then](int64_t) { then({}); }, on_error(self, then));
  };
}

bool compare_forms(caf::actor_system& system, local_cluster& nodes, const bench_options& options) {
  std::vector<stock_actor> plain, rejecting;
  std::vector<actor_ref<stock>> of_class;
  for (auto& one : nodes.nodes()) {
    require(one.offer_actors("atoms", make_stock()));
    require(one.offer_actors<stock>());
    plain.push_back(one.spawn_replicated("plain", make_stock()));
    rejecting.push_back(one.spawn_replicated("rejecting", make_stock().throwing(on_throw::reject)));
    of_class.push_back(one.spawn_replicated<stock>("class"));
  }
  for (const auto* name : {"plain", "rejecting", "class"})
    nodes.lead(name);
  const auto on_leader = [](const auto& handles) {
    return [&handles]() -> const auto& { return handles.front(); };
  };
  const auto any_of = [](const auto& all) {
    return [all] { return all[tally_name(random_below(compared_actors))]; };
  };
  auto& first = nodes.nodes().front();
  std::vector<way> ways{
    {"named, atoms", with_atoms(any_of(first.actors<stock_actor>("atoms"))), &system},
    {"named, class", with_class<&stock::add>(any_of(first.actors<stock>())), &system},
    {"group, atoms", with_atoms(on_leader(plain)), &system},
    {"group, class", with_class<&stock::put>(on_leader(of_class)), &system},
    {"undoing group, atoms", with_atoms(on_leader(rejecting)), &system},
    {"undoing group, class", with_class<&stock::add>(on_leader(of_class)), &system}};
  return compare(std::move(ways), {{1, 0, 1.0}, {3, 2, 1.0}, {5, 4, 1.0}}, options);
}

} // namespace

bool measure_forms(const bench_options& options) {
  return with_local_cluster(options, compare_forms);
}

} // namespace caucus::bench
