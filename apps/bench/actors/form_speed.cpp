#include "apps/bench/actors/form_speed.hpp"

#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"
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
  return [choose](caf::event_based_actor* self, const answer_handler& then) {
    self->request(choose(), caf::infinite, caf::put_atom{}, int64_t{1})
      .then([then](int64_t) { then({}); }, on_error(self, then));
  };
}

template <auto Message, class Choose>
question with_class(const Choose& choose) {
  return [choose](caf::event_based_actor* self, const answer_handler& then) {
    choose()
      .template request<Message>(self, caf::infinite, 1)
      .then([then](int64_t) { then({}); }, on_error(self, then));
  };
}

result<bool> compare_forms(caf::actor_system& system, local_cluster& nodes,
                           const bench_options& options) {
  std::vector<stock_actor> plain, rejecting;
  std::vector<actor_ref<stock>> of_class;
  for (auto& one : nodes.nodes()) {
    if (!one.offer_actors("atoms", make_stock()) || !one.offer_actors<stock>())
      return error{errc::invalid_option, "the nodes can't offer named actors with these options"};
    plain.push_back(one.spawn_replicated("plain", make_stock()));
    rejecting.push_back(one.spawn_replicated("rejecting", make_stock().throwing(on_throw::reject)));
    of_class.push_back(one.spawn_replicated<stock>("class"));
  }
  if (!nodes.lead("plain") || !nodes.lead("rejecting") || !nodes.lead("class"))
    return error{errc::no_leader, "the first node doesn't become the leader"};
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
  if (const auto measured = measure_in_turns(ways, options); !measured)
    return measured.reason();
  return report(ways, {{1, 0, 1.0}, {3, 2, 1.0}, {5, 4, 1.0}}, options);
}

} // namespace

result<bool> measure_forms(const bench_options& options) {
  return with_local_cluster(options, [&](caf::actor_system& system, local_cluster& nodes) {
    return compare_forms(system, nodes, options);
  });
}

} // namespace caucus::bench
