#include "tests/unit/data/lone_shard.hpp"

#include <deque>

namespace data_test {

namespace {

struct plain_binder {
  std::set<std::string> tags;
  std::map<int32_t, std::string> notes;
  std::deque<std::string> queue;

  void take_step(const step& x) {
    const auto& [what, key, text] = x;
    if (what == action::set)
      notes[key] = text;
    else if (what == action::erase)
      notes.erase(key);
    else if (what == action::push)
      queue.push_back(text);
    else if (what == action::pop_front && !queue.empty())
      queue.pop_front();
    else if (what == action::pop_back && !queue.empty())
      queue.pop_back();
    else if (what == action::tag && !tags.insert(text).second)
      tags.erase(text);
    else if (what == action::clear)
      notes.clear();
    else if (what == action::reset)
      *this = {};
  }
  [[nodiscard]] std::string read(int32_t lowest, int32_t limit) const {
    contents found{{}, {queue.begin(), queue.end()}};
    for (const auto& x : notes)
      if (x.first >= lowest && x.first < lowest + 2 * limit && std::ssize(found.first) < limit)
        found.first.emplace_back(x);
    return classes::encode_element(found);
  }
};

/// Two replicas with different programs and memory, and what they should contain.
class model_run {
public:
  explicit model_run(uint64_t seed) : random_{seed} {
    replicas_.push_back(std::make_unique<lone_shard>(table_for<binder<1>>()));
    replicas_.push_back(std::make_unique<lone_shard>(table_for<binder<2>>(), 2048 << seed % 5));
    for (auto& x : replicas_) {
      x->switch_to(table_for<binder<1>>());
      x->set_feed({true});
    }
    position_ = replicas_[0]->read_feed({}).end;
  }

  void send_commands(int count) {
    for (int i = 0; i < count; ++i) {
      send_command();
      const bool restarts = random_.chance(2);
      for (auto& x : replicas_) {
        if (i % 10 == 0)
          x->pass(1ms);
        if (restarts)
          x->restart();
      }
      REQUIRE(replicas_[0]->machine->digest() == replicas_[1]->machine->digest());
    }
  }
  void upgrade() {
    auto next = std::make_unique<lone_shard>(table_for<binder<2>>());
    next->take_over(*replicas_[0]);
    replicas_[0] = std::move(next);
    for (auto& x : replicas_)
      x->switch_to(table_for<binder<2>>());
    CHECK_THROWS_WITH(replicas_[0]->entries(1), "index_not_ready");
  }
  void check(size_t indexes) {
    for (auto& x : replicas_) {
      std::array<std::set<std::string>, 2> entries;
      for (const auto& [name, actor] : actors_) {
        CHECK(x->send<&binder<1>::read>(name, -100, 100) == actor.read(-100, 100));
        for (const auto& tag : actor.tags)
          entries[0].insert(classes::encode_key(tag) + name);
        entries[1].insert(classes::encode_key(uint64_t{actor.notes.size()}) + name);
      }
      for (size_t i = 0; i < indexes; ++i)
        CHECK(x->entries(i) == entries.at(i));
    }
    check_feed();
  }
  void check_export() {
    const auto lines = replicas_[1]->export_all();
    for (auto& x : replicas_) {
      x = std::make_unique<lone_shard>(table_for<binder<2>>());
      x->switch_to(x->table);
      CHECK(x->import_lines(lines, 1).imported == actors_.size());
      CHECK(x->export_all() == lines);
      x->set_feed({true});
    }
    position_ = {};
    check(2);
  }

private:
  using seen_change = std::pair<std::string, std::optional<std::set<std::string>>>;

  int32_t any_key() { return static_cast<int32_t>(random_.below(30)) - 15; }
  step any_step() {
    const std::array<std::string, 6> texts{
      "", "a", {"a\0", 2}, "\xff", "\"\n", std::string{json_codec::binary_text_mark}};
    const auto last = random_.chance(5)    ? action::fail
                      : random_.chance(30) ? action::set
                                           : action::tag;
    return {static_cast<action>(random_.below(static_cast<uint64_t>(last) + 1)), any_key(),
            texts.at(random_.below(texts.size()))};
  }
  void send_command() {
    const auto name = std::to_string(random_.below(random_.chance(50) ? 3 : 150));
    std::vector<step> steps(random_.below(10));
    auto next = actors_.contains(name) ? actors_[name] : plain_binder{};
    std::set<action> taken;
    for (auto& x : steps) {
      x = any_step();
      next.take_step(x);
      taken.insert(std::get<action>(x));
    }
    const bool fails = taken.contains(action::refuse) || taken.contains(action::fail);
    const auto lowest = any_key();
    for (auto& x : replicas_)
      REQUIRE(x->send<&binder<1>::run>(name, steps, lowest).value_or("")
              == (fails ? "" : next.read(lowest, 5)));
    if (fails)
      return;
    if (!taken.contains(action::vanish))
      changes_.emplace_back(name, (actors_[name] = next).tags);
    else if (actors_.erase(name) != 0)
      changes_.emplace_back(name, std::nullopt);
  }
  void check_feed() {
    std::vector<seen_change> seen;
    for (bool has_more = true; has_more;) {
      const auto page = replicas_[random_.below(2)]->read_feed(position_);
      for (const auto& x : page.changes)
        seen.emplace_back(x.actor,
                          x.state ? std::optional{classes::decode_element<binder<2>>(*x.state).tags}
                                  : std::nullopt);
      position_ = page.end;
      has_more = page.has_more;
    }
    CHECK(seen == std::exchange(changes_, {}));
  }

  rng random_;
  std::vector<std::unique_ptr<lone_shard>> replicas_;
  std::map<std::string, plain_binder> actors_;
  std::vector<seen_change> changes_;
  data::feed_position position_;
};

template <class Key>
void check_order(const std::vector<Key>& ascending) {
  std::string previous;
  for (const auto& key : ascending) {
    const auto bytes = classes::encode_key(key);
    std::string_view rest{bytes};
    CHECK(std::exchange(previous, bytes) < bytes);
    CHECK(classes::take_key<Key>(rest) == key);
    CHECK(rest.empty());
  }
}

} // namespace

TEST_CASE("collections, indexes, the feed and exports agree with a plain model") {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    model_run run{seed};
    run.send_commands(500);
    run.check(1);
    run.upgrade();
    run.send_commands(200);
    run.check(2);
    run.check_export();
  }
}

TEST_CASE("the bytes of keys have the order of their values") {
  check_order<int64_t>({INT64_MIN, -256, -1, 0, 255, INT64_MAX});
  check_order<int8_t>({-128, -1, 0, 127});
  check_order<double>({-HUGE_VAL, -2, -1e-310, 0, 1e-310, 2, HUGE_VAL});
  check_order<std::pair<std::string, bool>>({{"", true},
                                             {{"\0", 1}, false},
                                             {"a", false},
                                             {"a", true},
                                             {{"a\0", 2}, false},
                                             {"a\1", false},
                                             {"\xff", false}});
  CHECK(classes::encode_key(-0.0) == classes::encode_key(0.0));
}

} // namespace data_test
