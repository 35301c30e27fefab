#include "tests/cluster_sim/diary.hpp"

#include "base/rng.hpp"

#include <bit>

namespace caucus::cluster_sim {

namespace {

/// Runs at this depth start nothing at random, so that all work ends.
constexpr uint64_t quiet_depth = 2;

/// A handler isn't told on which node it runs. But that node asks its probe just before.
class diary_probe final : public handler_probe {
public:
  diary_probe(std::shared_ptr<run_book> shared, uint64_t seed, uint64_t late_percent)
    : book{std::move(shared)}, random{seed}, late_percent_{late_percent} {}

  static diary_probe& of_this_run() {
    if (asked_last == nullptr)
      throw violation{"a handler runs for an entry of the log"};
    return *std::exchange(asked_last, nullptr);
  }

  void enter() noexcept override {}
  void leave() noexcept override {}
  void record(const execution&) override {}
  int64_t simulated_delay_ns(std::string_view) override {
    asked_last = this;
    if (!random.chance(late_percent_))
      return 0;
    ++book->late_runs;
    return static_cast<int64_t>(10 + random.below(300)) * 1'000'000;
  }

  const std::shared_ptr<run_book> book;
  rng random;

private:
  static inline diary_probe* asked_last = nullptr;
  const uint64_t late_percent_;
};

/// One run of a diary's command.
class diary_run {
public:
  /// Adds the run to the words, and does random things.
  diary_run(diary& state, call& now, run_book::run what)
    : state_{state}, now_{now}, number_{book_.add_run(now.name(), std::move(what))} {
    if (state.ballast_hash != hash_ballast())
      throw violation{"the ballast is damaged"};
    state.words += "#" + std::to_string(number_);
    if (book_.depth_of(number_) < quiet_depth)
      act();
  }

  [[nodiscard]] uint64_t number() const noexcept { return number_; }
  bool chance(uint64_t percent) { return random_.chance(percent); }
  void call_provider(uint64_t task, const std::string& order) {
    now_.post<std::string>("provider", {"/orders/{}", order}).then<&diary::take_receipt>(task);
  }
  uint64_t start(task_type type) { return start(type, now_.name()); }

private:
  using milliseconds = std::chrono::milliseconds;

  uint64_t start(task_type type, const std::string& receiver, uint64_t question = 0) {
    return book_.add_task({type, number_, receiver, question});
  }
  [[nodiscard]] uint64_t hash_ballast() const {
    return state_.ballast.empty() ? 0 : std::hash<std::string>{}(state_.ballast);
  }

  void act() {
    while (chance(20))
      send_message();
    const bool is_large = chance(20);
    if (is_large)
      change_ballast();
    if (is_large || chance(5))
      now_.after<&diary::handle>(milliseconds{random_.below(400)}, start(task_type::timer));
    if (chance(5)) {
      const auto task = start(task_type::receipt);
      call_provider(task, std::to_string(task));
    }
    if (state_.pulses.empty() && chance(3)) {
      state_.pulses = {start(task_type::timer), start(task_type::timer)};
      now_.timer("pulse").every<&diary::pulse>(milliseconds{20 + random_.below(200)});
    }
  }

  void send_message() {
    const auto receiver = std::to_string(random_.below(diary::count));
    const auto task = start(task_type::message, receiver);
    if (chance(60))
      now_.tell<&diary::handle>(receiver, task);
    else
      now_.ask<&diary::handle>(receiver, task)
        .then<&diary::take_answer>(start(task_type::answer, now_.name(), task));
  }

  /// Keeps a part, which the log may leave out.
  void change_ballast() {
    auto& ballast = state_.ballast;
    ballast.erase(random_.below(ballast.size() / 2 + 1), ballast.size() / 4 * 3);
    for (auto words = random_.below(500); words > 0; --words)
      ballast.append_range(std::bit_cast<std::array<char, sizeof(uint64_t)>>(random_.next()));
    state_.ballast_hash = hash_ballast();
  }

  diary_probe& node_ = diary_probe::of_this_run();
  run_book& book_ = *node_.book;
  rng& random_ = node_.random;
  diary& state_;
  call& now_;
  const uint64_t number_;
};

} // namespace

reply<std::string> diary::write(call& now, const std::string& word) {
  const auto before = words;
  if (diary_run run{*this, now, {.word = word}}; run.chance(25))
    return refusal{refusal_code, before};
  return words += word;
}

std::string diary::read() const {
  diary_probe::of_this_run();
  return words;
}

uint64_t diary::handle(call& now, uint64_t task) {
  return diary_run{*this, now, {.task = task}}.number();
}

void diary::take_answer(call& now, uint64_t task, uint64_t answering_run) {
  const diary_run run{*this, now, {.task = task, .answering_run = answering_run}};
}

void diary::take_receipt(call& now, uint64_t task, const std::string& key) {
  const diary_run run{*this, now, {.task = task, .key = key}};
}

void diary::pulse(call& now) {
  if (pulses.empty())
    throw violation{"a cancelled timer fires"};
  const auto task = pulses.back();
  pulses.pop_back();
  if (pulses.empty())
    now.timer("pulse").cancel();
  diary_run run{*this, now, {.task = task}};
  run.call_provider(run.start(task_type::receipt), "pulse");
}

std::shared_ptr<handler_probe> make_diary_probe(std::shared_ptr<run_book> book, uint64_t seed,
                                                uint64_t late_percent) {
  return std::make_shared<diary_probe>(std::move(book), seed, late_percent);
}

} // namespace caucus::cluster_sim
