#include "apps/bench/node/named_groups.hpp"

#include "apps/bench/harness/bench_machine.hpp"
#include "apps/bench/harness/load_client.hpp"
#include "apps/bench/node/driver_lines.hpp"
#include "apps/bench/node/sized_machine.hpp"
#include "caucus/shared_map.hpp"

#include <future>
#include <thread>

namespace caucus::bench {

namespace {

constexpr auto groups_warm_up = std::chrono::seconds(1);
constexpr uint64_t filling_command_bytes = 64 << 10;
constexpr size_t fillers = 32;
constexpr uint64_t records_per_command = 1 << 16;
/// Of so many filling commands one goes to the group whose log stays.
constexpr uint64_t staying_share = 16;

/// Hears of a replica's snapshots until one goes up to `index`.
class snapshot_listener final : public group_listener::base {
public:
  snapshot_listener(caf::actor_config& config, uint64_t index, std::promise<void> has_come)
    : group_listener::base{config}, index_{index}, has_come_{std::move(has_come)} {}

  behavior_type make_behavior() override {
    return {[this](const group_changed& x) {
      if (x.snapshot < index_)
        return;
      has_come_.set_value();
      quit();
    }};
  }

private:
  uint64_t index_;
  std::promise<void> has_come_;
};

/// Clients that share a number of commands that are still to be sent.
struct group_filling {
  shared_bytes payload = shared_bytes::copy_of(std::string(filling_command_bytes, 'x'));
  std::atomic<uint64_t> left;
  group_actor group;
  group_actor staying;
};

caf::behavior filler(caf::event_based_actor* self, const std::shared_ptr<group_filling>& shared) {
  constexpr std::chrono::milliseconds fill_retry_pause{50};
  self->send(self, caf::tick_atom{});
  return {[=](caf::tick_atom) {
    auto left = shared->left.load();
    while (left > 0 && !shared->left.compare_exchange_weak(left, left - 1)) {
    }
    if (left == 0) {
      self->quit();
      return;
    }
    const auto again = [=] {
      ++shared->left;
      self->delayed_send(self, fill_retry_pause, caf::tick_atom{});
    };
    self
      ->request(left % staying_share == 0 ? shared->staying : shared->group, caf::infinite,
                command{.payload = shared->payload})
      .then(
        [=](const outcome& x) {
          if (x.kind == outcome_kind::committed)
            self->send(self, caf::tick_atom{});
          else
            again();
        },
        [=](const caf::error&) { again(); });
  }};
}

} // namespace

std::string named_groups::answer_line(const std::string& verb, std::istream& arguments) {
  std::string name;
  arguments >> name;
  if (verb == "open")
    return open(name, arguments);
  const auto found = groups_.find(name);
  if (found == groups_.end())
    fail("there is no group {}", name);
  const auto& group = found->second.group;
  if (verb == "status")
    return status(group);
  if (verb == "transfer")
    return transfer(group, arguments);
  if (verb == "resize")
    return resize(found->second, arguments);
  if (verb == "fill")
    return fill(group, arguments);
  if (verb == "snapshot")
    return snapshot(group);
  if (verb == "receive")
    return receive(group, arguments);
  if (verb == "catch-up")
    return catch_up(group, arguments);
  if (verb == "load")
    return load(found->second, arguments);
  if (verb == "unload")
    return unload(found->second);
  fail("unknown command {}", verb);
}

std::string named_groups::open(const std::string& name, words& arguments) {
  std::string kind;
  arguments >> kind;
  records_actor records;
  if (kind == "map")
    records = owner_.spawn_replicated(name, make_records<std::map<std::string, std::string>>());
  else if (kind == "shared")
    records = owner_.spawn_replicated(name, make_records<shared_map<std::string, std::string>>());
  else if (kind == "sized")
    require(owner_.create_group(name, [] { return std::make_unique<sized_machine>(); }));
  else
    require(owner_.create_group(name, make_bench_machine));
  groups_.insert_or_assign(name, opened{require(owner_.group(name)), std::move(records)});
  return "opened";
}

std::string named_groups::status(const group_actor& group) {
  const auto x = await_answer<group_status>(self_, group, status_request{});
  return std::format("status {} {}", x.leader, x.applied);
}

template <class Request>
outcome named_groups::ask(const group_actor& group, Request request, std::optional<errc> accepted) {
  auto told = await_answer<outcome>(self_, group, std::move(request));
  if (told.kind != outcome_kind::committed && told.reason != accepted)
    fail("{} {}", to_string(told.reason), told.detail);
  return told;
}

std::string named_groups::transfer(const group_actor& group, words& arguments) {
  transfer_leadership request;
  arguments >> request.target;
  ask(group, request);
  return "transferred";
}

std::string named_groups::resize(opened& of, words& arguments) {
  uint64_t bytes = 0;
  arguments >> bytes;
  if (of.records) {
    const auto add = [&](uint64_t count) {
      of.count = await_answer<uint64_t>(self_, of.records, caf::update_atom{}, count);
    };
    add(0);
    for (const auto wanted = bytes / record_bytes; of.count < wanted;)
      add(std::min(records_per_command, wanted - of.count));
  } else {
    ask(of.group, command{.payload = sized_machine::command_of(bytes)});
  }
  return "resized";
}

std::string named_groups::fill(const group_actor& group, words& arguments) {
  uint64_t bytes = 0;
  std::string staying;
  arguments >> bytes >> staying;
  auto shared = std::make_shared<group_filling>();
  shared->left = bytes / filling_command_bytes + 1;
  shared->group = group;
  shared->staying = groups_.at(staying).group;
  std::vector<caf::actor> clients;
  for (size_t i = 0; i < fillers; ++i)
    clients.push_back(self_->system().spawn(filler, shared));
  self_->wait_for(clients);
  return "filled";
}

std::string named_groups::snapshot(const group_actor& group) {
  return std::format("snapshot {}", ask(group, take_snapshot{}).index);
}

/// Once the replica has a snapshot that goes up to there.
std::string named_groups::receive(const group_actor& group, words& arguments) {
  uint64_t index = 0;
  arguments >> index;
  std::promise<void> has_come;
  auto when = has_come.get_future();
  const group_listener ear = self_->system().spawn<snapshot_listener>(index, std::move(has_come));
  self_->send(group, ear);
  if (when.wait_for(request_limit) != std::future_status::ready)
    fail("the snapshot didn't come in time");
  return "received";
}

/// Once its machine has executed so much, or loaded a snapshot of it.
std::string named_groups::catch_up(const group_actor& group, words& arguments) {
  query stale_query{.how = freshness::stale,
                    .timeout_ms = std::chrono::milliseconds{request_limit}.count()};
  arguments >> stale_query.at_least;
  // The machine doesn't know the question, but it has had its turn.
  ask(group, stale_query, errc::rejected_by_machine);
  return "caught-up";
}

std::string named_groups::load(opened& of, words& arguments) {
  size_t clients = 0, payload = 0;
  uint64_t rate = 0;
  arguments >> clients >> payload >> rate;
  if (clients == 0 || payload == 0 || rate == 0 || of.run)
    fail("load: bad arguments");
  of.run = std::make_shared<load_run>(
    clients, payload, std::chrono::nanoseconds{std::chrono::seconds(clients)} / rate);
  rng seeds{static_cast<uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count())};
  for (size_t i = 0; i < clients; ++i)
    if (of.records)
      self_->system().spawn<record_client>(of.run, of.records, of.count, seeds.next());
    else
      self_->system().spawn<load_client>(of.run, of.group, seeds.next());
  std::this_thread::sleep_for(groups_warm_up);
  of.run->enter(load_run::phase::measuring);
  return "loading";
}

std::string named_groups::unload(opened& of) {
  if (!of.run)
    fail("nothing is measured");
  const auto run = std::exchange(of.run, nullptr);
  run->enter(load_run::phase::stopping);
  run->wait_for_clients();
  run->answers().require_no_failure();
  auto told = std::format("loaded {}", run->measured());
  for (const auto share : {0.5, 0.99, 0.999, 1.0})
    told += std::format(" {:g}", run->latencies.quantile_us(share));
  return told;
}

} // namespace caucus::bench
