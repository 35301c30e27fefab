#include "caucus/actor.hpp"
#include "caucus/effects.hpp"
#include "caucus/simulated_cluster.hpp"

#include <doctest/doctest.h>

namespace outcomes_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

/// `any_effect` takes the first four in turn.
enum class expense : uint8_t {
  message,
  timer,
  request,
  cancellation,
  element,
  same_element,
  any_effect
};

struct spender {
  static inline uint64_t items_spent = 0; ///< By the last command, also if it has failed.

  int32_t commands = 0;
  std::string heard;
  stored_list<std::string> elements;

  void spend(caucus::call& call, expense what, uint64_t count, uint32_t bytes) {
    ++commands;
    const std::string text(bytes, 'x');
    for (items_spent = 0; items_spent < count; ++items_spent) {
      const auto next = what == expense::any_effect ? static_cast<expense>(items_spent % 4) : what;
      if (next == expense::message)
        call.tell<&spender::take>("other", text);
      else if (next == expense::timer)
        call.after<&spender::take>(1s, text);
      else if (next == expense::request)
        call.post("service", "/", raw_body{"text/plain", text});
      else if (next == expense::cancellation)
        call.cancel(items_spent + 1);
      else if (next == expense::element || elements.empty())
        elements.push_back(text);
      else
        elements.set(0, text);
    }
  }
  void take(const std::string& /*text*/) { ++commands; }
  void name_timer(caucus::call& call, uint32_t bytes) {
    ++commands;
    call.timer(std::string(bytes, 'x')).after<&spender::take>(1s, "");
  }
  std::string give(uint32_t bytes) {
    ++commands;
    std::string text(bytes, 'x');
    return text;
  }
  void ask_for(caucus::call& call, uint32_t bytes, bool is_query) {
    (is_query ? call.ask<&spender::show>("other", bytes) : call.ask<&spender::give>("other", bytes))
      .then<&spender::hear>()
      .or_else<&spender::hear_error>();
  }
  void hear(const std::string& text) { heard = std::to_string(text.size()) + " bytes"; }
  void hear_error(const std::string& why) { heard = why; }
  [[nodiscard]] std::string show(uint32_t bytes) const {
    std::string text(bytes, 'x');
    return text;
  }
  [[nodiscard]] std::string last_heard() const { return heard; }
  [[nodiscard]] int32_t count_commands() const { return commands; }
  [[nodiscard]] uint64_t count_elements() const { return elements.size(); }

  static void define(caucus::kind<spender>& kind) {
    kind.name("spender").shards(1).field<&spender::commands>("commands");
    kind.field<&spender::heard>("heard").field<&spender::elements>("elements");
    kind.message<&spender::ask_for>("ask_for");
    kind.message<&spender::hear>("hear");
    kind.message<&spender::hear_error>("hear_error");
    kind.message<&spender::show>("show");
    kind.message<&spender::last_heard>("last_heard");
    kind.message<&spender::spend>("spend");
    kind.message<&spender::take>("take");
    kind.message<&spender::name_timer>("name_timer");
    kind.message<&spender::give>("give");
    kind.message<&spender::count_commands>("count_commands");
    kind.message<&spender::count_elements>("count_elements");
  }
};

struct spender_cluster {
  spender_cluster() {
    cluster.offer_actors<spender>();
    actor = cluster.actor<spender>("a");
  }

  [[nodiscard]] response<> spend(expense what, uint64_t count, uint32_t bytes) const {
    return actor.call<&spender::spend>(what, count, bytes);
  }
  /// By both actors, once all timers and messages have come.
  int32_t executed_commands() {
    cluster.advance(2s);
    return *actor.call<&spender::count_commands>()
           + *cluster.actor<spender>("other").call<&spender::count_commands>();
  }

  testing::simulated_cluster cluster;
  actor_ref<spender> actor;
};

void check_refusal(const response<>& answer, const std::string& words) {
  CAPTURE(answer.message());
  CHECK(answer.is_refused());
  CHECK(answer.message().contains(words));
}

constexpr uint32_t large_item_bytes = 200'000;

} // namespace

TEST_CASE_FIXTURE(spender_cluster, "a command is stopped at the first effect beyond their number") {
  check_refusal(spend(expense::any_effect, 2 * effects::count_max, 0), "at most 250000 messages");
  CHECK(spender::items_spent == effects::count_max);
  CHECK(executed_commands() == 0);
  CHECK(spend(expense::cancellation, effects::count_max, 0).ok());
}

TEST_CASE_FIXTURE(spender_cluster, "a command is stopped at the first effect beyond their bytes") {
  for (const auto what : {expense::message, expense::timer, expense::request}) {
    CAPTURE(static_cast<int>(what));
    check_refusal(spend(what, 1000, large_item_bytes), "134217728 bytes");
    CHECK(spender::items_spent <= effects::bytes_max / large_item_bytes);
    CHECK(spender::items_spent >= effects::bytes_max / (large_item_bytes + 1000));
  }
  CHECK(executed_commands() == 0);
}

TEST_CASE_FIXTURE(spender_cluster, "a command is stopped at the first element beyond 16 MiB") {
  constexpr uint64_t fitting = (16 << 20) / large_item_bytes;
  check_refusal(spend(expense::element, 1000, large_item_bytes), "bytes of elements");
  CHECK(spender::items_spent == fitting);
  CHECK(executed_commands() == 0);

  CHECK(spend(expense::element, fitting, large_item_bytes).ok());
  CHECK(cluster.actor<spender>("a", 3).call<&spender::count_elements>() == fitting);
  CHECK(spend(expense::same_element, 2 * fitting, large_item_bytes).ok());
}

TEST_CASE_FIXTURE(spender_cluster, "a timer's name has at most 1,024 bytes") {
  check_refusal(actor.call<&spender::name_timer>(1025U), "at most 1024 bytes");
  CHECK(executed_commands() == 0);
  CHECK(actor.call<&spender::name_timer>(1024U).ok());
  CHECK(executed_commands() == 2);
}

TEST_CASE_FIXTURE(spender_cluster, "a command whose result has more than 16 MiB is undone") {
  constexpr uint32_t limit = 16 << 20;
  check_refusal(actor.call<&spender::give>(limit + 1), "result has at most 16777216 bytes");
  CHECK(executed_commands() == 0);
  // Nodes can't pass such a result on, so the caller may only hear that it is lost.
  CHECK_FALSE(actor.call<&spender::give>(limit - 100).is_refused());
  CHECK(actor.call<&spender::give>(limit / 4)->size() == limit / 4);
  CHECK(executed_commands() == 2);
}

TEST_CASE_FIXTURE(spender_cluster, "an ask whose answer is too large is undone, and runs or_else") {
  const auto answer_to = [this](uint32_t bytes, bool is_query) {
    REQUIRE(actor.call<&spender::ask_for>(bytes, is_query).ok());
    cluster.advance(2s);
    return *actor.call<&spender::last_heard>();
  };
  constexpr uint32_t fitting = (256 << 10) - 3; // Its length takes three bytes.
  for (const bool is_query : {true, false}) {
    CAPTURE(is_query);
    CHECK(answer_to(fitting + 1, is_query).contains("the answer would have 262145 bytes"));
    CHECK(executed_commands() == 0);
    CHECK(answer_to(fitting, is_query) == "262141 bytes");
  }
  CHECK(executed_commands() == 1);
}

} // namespace outcomes_test
