#include "apps/bench/node/named_groups.hpp"

#include "apps/bench/harness/bench_machine.hpp"
#include "apps/bench/harness/load_client.hpp"
#include "apps/bench/node/sized_machine.hpp"
#include "caucus/shared_map.hpp"

#include <future>
#include <thread>

namespace caucus::bench {

namespace {

constexpr auto groups_warm_up = std::chrono::seconds(1);
constexpr auto request_limit = std::chrono::minutes(5);
constexpr uint64_t filling_command_bytes = 64 << 10;
constexpr size_t fillers = 32;
constexpr uint64_t records_per_command = 1 << 16;
/// Of so many filling commands one goes to the group whose log stays.
constexpr uint64_t staying_share = 16;

std::string failed(const std::string& why) { return "failed " + why; }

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

std::string named_groups::obey(const std::string& line) {
  words arguments{line};
  std::string verb, name;
  arguments >> verb >> name;
  if (verb == "open")
    return open(name, arguments);
  const auto found = groups_.find(name);
  if (found == groups_.end())
    return failed("no group by that name: " + line);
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
  return failed("unknown command " + verb);
}

std::string named_groups::open(const std::string& name, words& arguments) {
  std::string kind;
  arguments >> kind;
  records_actor records;
  if (kind == "map")
    records = owner_.spawn_replicated(name, make_records<std::map<std::string, std::string>>());
  else if (kind == "shared")
    records = owner_.spawn_replicated(name, make_records<shared_map<std::string, std::string>>());
  auto group = records ? owner_.group(name)
                       : owner_.create_group(name, [kind]() -> std::unique_ptr<state_machine> {
                           if (kind == "sized")
                             return std::make_unique<sized_machine>();
                           return std::make_unique<bench_machine>();
                         });
  if (!group)
    return failed(group.reason().what);
  groups_.insert_or_assign(name, opened{*std::move(group), std::move(records)});
  return "opened";
}

std::string named_groups::status(const group_actor& group) {
  std::ostringstream told;
  self_->request(group, request_limit, status_request{})
    .receive(
      [&](const group_status& x) {
        told << "status " << x.role << ' ' << x.leader << ' ' << x.applied;
      },
      [&](const caf::error& broken) { told << failed(to_string(broken)); });
  return told.str();
}

template <class Request>
outcome named_groups::ask(const group_actor& group, Request request) {
  outcome told;
  self_->request(group, request_limit, std::move(request))
    .receive([&](outcome& x) { told = std::move(x); },
             [&](const caf::error& broken) { told.detail = to_string(broken); });
  if (told.kind != outcome_kind::committed)
    told.detail = std::string{to_string(told.reason)} + ' ' + told.detail;
  return told;
}

std::string named_groups::transfer(const group_actor& group, words& arguments) {
  transfer_leadership request;
  arguments >> request.target;
  const auto told = ask(group, request);
  return told.kind == outcome_kind::committed ? "transferred" : failed(told.detail);
}

std::string named_groups::resize(opened& of, words& arguments) {
  uint64_t bytes = 0;
  arguments >> bytes;
  if (of.records) {
    std::string problem;
    const auto add = [&](uint64_t count) {
      self_->request(of.records, request_limit, caf::update_atom{}, count)
        .receive([&](uint64_t now) { of.count = now; },
                 [&](const caf::error& broken) { problem = to_string(broken); });
    };
    add(0);
    for (const auto wanted = bytes / record_bytes; problem.empty() && of.count < wanted;)
      add(std::min(records_per_command, wanted - of.count));
    return problem.empty() ? "resized" : failed(problem);
  }
  const auto told = ask(of.group, command{.payload = sized_machine::command_of(bytes)});
  return told.kind == outcome_kind::committed ? "resized" : failed(told.detail);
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
  const auto told = ask(group, take_snapshot{});
  return told.kind == outcome_kind::committed ? "snapshot " + std::to_string(told.index)
                                              : failed(told.detail);
}

/// Once the replica has a snapshot that goes up to there.
std::string named_groups::receive(const group_actor& group, words& arguments) {
  uint64_t index = 0;
  arguments >> index;
  std::promise<void> has_come;
  auto when = has_come.get_future();
  const group_listener ear = self_->system().spawn<snapshot_listener>(index, std::move(has_come));
  self_->send(group, ear);
  return when.wait_for(request_limit) == std::future_status::ready
           ? "received"
           : failed("the snapshot didn't come in time");
}

/// Once its machine has executed so much, or loaded a snapshot of it.
std::string named_groups::catch_up(const group_actor& group, words& arguments) {
  query stale_query{.how = freshness::stale,
                    .timeout_ms = std::chrono::milliseconds{request_limit}.count()};
  arguments >> stale_query.at_least;
  const auto told = ask(group, stale_query);
  // It doesn't know the question, but it has had its turn.
  return told.kind == outcome_kind::committed || told.reason == errc::rejected_by_machine
           ? "caught-up"
           : failed(told.detail);
}

std::string named_groups::load(opened& of, words& arguments) {
  size_t clients = 0, payload = 0;
  uint64_t rate = 0;
  arguments >> clients >> payload >> rate;
  if (clients == 0 || payload == 0 || rate == 0 || of.run)
    return failed("load: bad arguments");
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
    return failed("nothing is measured");
  const auto run = std::exchange(of.run, nullptr);
  run->enter(load_run::phase::stopping);
  run->wait_for_clients();
  if (run->errors() > 0)
    return failed(std::to_string(run->errors())
                  + " commands weren't executed: " + run->first_error());
  std::ostringstream told;
  told << "loaded " << run->measured();
  for (const auto share : {0.5, 0.99, 0.999, 1.0})
    told << ' ' << run->latencies.quantile_us(share);
  return told.str();
}

} // namespace caucus::bench
