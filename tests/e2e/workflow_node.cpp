// Workflows for measurements. An errand with negative deposits ends the process, and one with
// negative seconds hangs.

#include <caucus/workflow.hpp>
#include <unistd.h>

namespace {

struct purse {
  int64_t cents = 0;

  int64_t deposit(int64_t amount) { return cents += amount; }

  static void define(caucus::kind<purse>& kind) {
    kind.name("purse").field<&purse::cents>("cents").message<&purse::deposit>("deposit");
  }
};

struct payout {
  caucus::workflow<int64_t> run(caucus::steps& step, int64_t cents) {
    int64_t sum = 0;
    for (int i = 0; i < 3; ++i)
      sum += co_await step.ask<&purse::deposit>(std::to_string(step.random() % 100'000), cents);
    co_return sum;
  }

  static void define(caucus::workflow_kind<payout>& kind) {
    kind.name("payout").arguments("cents").run().expose();
  }
};

struct errand {
  caucus::workflow<> run(caucus::steps& step, int32_t deposits, int32_t seconds) {
    if (deposits < 0)
      std::_Exit(1);
    if (seconds < 0)
      ::pause();
    for (int32_t i = 0; i < deposits; ++i)
      co_await step.ask<&purse::deposit>("common", 1).undo<&purse::deposit>(-1);
    co_await step.sleep(std::chrono::seconds{seconds});
  }

  static void define(caucus::workflow_kind<errand>& kind) {
    kind.name("errand").arguments("deposits", "seconds").run().expose();
    kind.start().expose();
  }
};

} // namespace

int main(int argc, char** argv) { return caucus::serve<purse, payout, errand>(argc, argv); }
