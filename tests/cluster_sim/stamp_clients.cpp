#include "tests/cluster_sim/stamp_clients.hpp"

#include "persistence/records/kept_snapshot.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

namespace {

constexpr auto sharded_books = "book";
constexpr auto placed_books = "shelf";
constexpr auto placed_book = "shelf/one";
constexpr auto own_book = "desk";
constexpr uint32_t book_shards = 3;
constexpr uint64_t book_bytes = persistence::small_snapshot_bytes_max + 1000;
constexpr uint64_t book_snapshot_entries = 4;

} // namespace

program stamp_clients::make_program() {
  const auto adjust = [](node_options& x) {
    x.snapshot_entries = book_snapshot_entries;
    x.snapshot_interval_ms = 0;
    x.snapshot_bytes_per_second = book_bytes;
    x.actor_memory_bytes = 64 << 10;
    x.segment_bytes = 64 << 10;
    x.spare_segments = 0;
    x.proposal_timeout_ms = 4000;
    x.drain_timeout_ms = 0; // No time passes while a node loses power.
  };
  return {adjust, [](node& on) {
            if (!on.offer_actors(sharded_books, make_stamp_book(), {.shards = book_shards})
                || !on.offer(placed_books, make_stamp_book()))
              throw violation{"the books can't be offered"};
            on.spawn_replicated(own_book, make_stamp_book());
          }};
}

bool stamp_clients::uses_local_replica(const std::string& group) { return group == own_book; }

int64_t stamp_clients::now_ns() {
  return std::chrono::nanoseconds{cluster_.system().clock().now().time_since_epoch()}.count();
}

stamp_clients::group_set stamp_clients::groups() const {
  group_set names;
  for (const auto& known : books_)
    names.insert(known.first);
  return names;
}

stamp_book_actor stamp_clients::handle_on(uint64_t key, const std::string& group) {
  node on{cluster_.node_of(key).shared_from_this()};
  if (group == own_book)
    return on.spawn_replicated(group, make_stamp_book());
  if (group != placed_book)
    return on.actor<stamp_book_actor>(sharded_books, books_.at(group).actor);
  const auto record = cluster_.catalog(key).find(group);
  return caf::actor_cast<stamp_book_actor>(cluster_.service(key).make_handle(
    group, record ? record->incarnation() : 0, make_stamp_book().table().rows));
}

template <class... Args>
void stamp_clients::send(uint64_t key, const std::string& group,
                         const std::function<void(bool)>& done, Args... args) {
  cluster_.system().spawn(
    [=, this, before = books_.at(group), sent_ns = now_ns()](caf::event_based_actor* self,
                                                             const stamp_book_actor& to) {
      self->request(to, caf::infinite, args...)
        .then(
          [this, to, group, before, sent_ns, done](const std::vector<int64_t>& answer) {
            on_stamp(group, before, {before.actor, answer.at(0), answer.at(1), sent_ns});
            done(true);
          },
          [done](const caf::error&) { done(false); });
    },
    handle_on(key, group));
}

void stamp_clients::on_stamp(const std::string& group, const book& before, const book& answer) {
  // The clocks that count as equal may differ by that much (ADR 0022).
  const auto passed_ns = now_ns() - before.sent_ns;
  const auto allowed_ns = passed_ns + passed_ns / raft::log_time::pull + raft::clock_tolerance_ns;
  if (problem_.empty() && answer.stamps <= before.stamps)
    problem_ = "group " + group + " has lost acknowledged commands";
  else if (problem_.empty() && before.stamps != 0 && answer.log_ns - before.log_ns > allowed_ns)
    problem_ = "the time of group " + group + " has jumped ahead by "
               + std::to_string((answer.log_ns - before.log_ns - passed_ns) / 1'000'000) + " ms";
  if (answer.stamps > books_.at(group).stamps)
    books_.at(group) = answer;
}

void stamp_clients::open_books() {
  books_[own_book];
  books_[placed_book];
  for (uint64_t number = 0; books_.size() < 2 + book_shards; ++number) {
    const auto actor = std::to_string(number);
    books_.try_emplace(shard_name(sharded_books, shard_for(hash_actor_name(actor), book_shards)),
                       book{actor});
  }
  const auto key = *cluster_.running().begin();
  const auto is_offered = [&] {
    return cluster_.catalog(key).shard_count(sharded_books) != 0
           && std::ranges::all_of(cluster_.catalog(key).all()->nodes, [](const auto& x) {
                return x.second.kinds.contains(placed_books);
              });
  };
  if (!cluster_.pass_until(is_offered, 30s)
      || !cluster_.submit<uint64_t>(key, cluster::group_command{.name = placed_book}))
    throw violation{"the groups aren't created"};
  const auto padded = std::make_shared<size_t>(0);
  for (const auto& group : groups())
    send(
      key, group, [padded](bool is_done) { *padded += is_done ? 1 : 0; }, caf::put_atom{},
      book_bytes);
  if (!cluster_.pass_until([&] { return *padded == books_.size(); }, 30s))
    throw violation{"the books can't be opened"};
  for (uint64_t i = 0; i < 3 * book_snapshot_entries; ++i) // Until the logs' beginnings are gone.
    stamp(key, groups());
}

stamp_clients::group_set stamp_clients::stamp(uint64_t key, const group_set& groups,
                                              const std::function<void()>& meanwhile) {
  const auto answers = std::make_shared<std::map<std::string, bool>>();
  for (const auto& group : groups)
    send(
      key, group, [answers, group](bool is_done) { answers->emplace(group, is_done); },
      caf::add_atom{});
  const auto are_answered = [&] {
    if (meanwhile)
      meanwhile();
    return answers->size() == groups.size();
  };
  if (!cluster_.pass_until(are_answered, 60s))
    throw violation{"a command gets no answer"};
  check();
  group_set failed;
  for (const auto& [group, is_done] : *answers)
    if (!is_done)
      failed.insert(group);
  return failed;
}

void stamp_clients::stamp_all_in_background(uint64_t key) {
  for (const auto& group : groups())
    send(
      key, group, [](bool) {}, caf::add_atom{});
}

void stamp_clients::check() const {
  if (!problem_.empty())
    throw violation{problem_};
}

} // namespace caucus::cluster_sim
