// Handlers that aren't deterministic, that block, and that crash (outcomes_test.py). The variables
// FEE and REGION change what they do, and HAS_SHARDS spreads the tenants. With HAS_FLOOR, it is the
// program's second version.

#include <caucus/workflow.hpp>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <random>
#include <thread>

namespace {

std::string variable(const char* name) {
  const auto* value = ::secure_getenv(name);
  return value != nullptr ? value : "";
}

/// Adds the process's id to the file GATE.runs, and returns once GATE.open exists.
void wait_at(const std::string& gate) {
  std::ofstream{gate + ".runs", std::ios::app} << ::getpid() << '\n';
  while (::access((gate + ".open").c_str(), F_OK) != 0)
    ::usleep(5000);
}

int32_t recurse(const volatile int32_t& depth) {
  const volatile int32_t deeper = depth + 1;
  return depth < 0 ? 0 : recurse(deeper) + deeper;
}

void end_process(const std::string& how) {
  volatile int32_t* volatile nowhere = nullptr;
  const volatile int32_t depth = 0;
  if (how == "null")
    *nowhere = 1;
  if (how == "thread")
    std::thread{[] { std::abort(); }}.join();
  if (how == "exit")
    std::exit(0); // NOLINT(concurrency-mt-unsafe)
  if (how == "recursion")
    recurse(depth);
  std::abort();
}

struct room {
  std::string house;
  std::string floor;

  static void define(caucus::fields<room>& all) {
    all.name("room").field<&room::house>("house");
    if (variable("HAS_FLOOR").empty())
      all.transient<&room::floor>();
    else
      all.field<&room::floor>("floor").since(2);
  }
};

struct tenant {
  int64_t cents = 0;
  std::vector<std::string> events;
  room home;
  caucus::stored_list<std::string> letters;

  int64_t deposit(int64_t amount) { return cents += amount - std::stol("0" + variable("FEE")); }
  std::string draw_code() { return events.emplace_back(std::to_string(std::random_device{}())); }
  void note_region() { events.push_back(variable("REGION")); }
  void note(const std::string& event) { events.push_back(event); }
  void move_to(const room& next) { home = next; }
  void copy_letter(int32_t copies, const std::string& text) {
    for (int32_t i = 0; i < copies; ++i)
      letters.push_back(text);
  }

  void pay(caucus::call& call, int64_t amount) {
    call.post("payments", {"/{}", call.name()}, amount);
  }
  void pay_at(caucus::call& call, const std::string& gate) {
    wait_at(gate);
    pay(call, 900);
  }
  void pay_by_timer(caucus::call& call, const std::string& gate) {
    call.after<&tenant::pay_at>(std::chrono::seconds{0}, gate);
  }

  void subscribe(caucus::call& call) {
    call.timer("fee").every<&tenant::pay_fee>(std::chrono::seconds{1});
  }
  void pay_fee(caucus::call& call) {
    pay(call, 10);
    if (++cents == 2)
      call.timer("fee").cancel();
  }

  void pass(const std::string& gate) {
    wait_at(gate);
    note("passed");
  }
  void pass_by_timer(caucus::call& call, const std::string& gate) {
    call.after<&tenant::pass>(std::chrono::seconds{0}, gate);
  }
  void pass_by_message(caucus::call& call, const std::string& gate) {
    call.tell<&tenant::pass>(call.name(), gate);
    call.tell<&tenant::note>(call.name(), "behind");
  }
  /// Notes an event by a timer, and another by a message.
  void note_later(caucus::call& call) {
    call.after<&tenant::note>(std::chrono::seconds{0}, "timer");
    call.tell<&tenant::note>(call.name(), "message");
  }
  void crash(const std::string& how) { end_process(how); }
  void crash_by_timer(caucus::call& call) {
    call.after<&tenant::crash>(std::chrono::seconds{0}, "abort");
  }
  void crash_at(const std::string& gate) {
    wait_at(gate);
    end_process("abort");
  }

  [[nodiscard]] int64_t balance() const { return cents; }
  [[nodiscard]] std::vector<std::string> history() const { return events; }
  [[nodiscard]] std::string address() const { return home.house + "/" + home.floor; }
  [[nodiscard]] int32_t count_letters() const { return static_cast<int32_t>(letters.size()); }
  [[nodiscard]] std::string peek(const std::string& gate) const {
    wait_at(gate);
    return "seen";
  }
  [[nodiscard]] bool crash_in_query(const std::string& how) const {
    end_process(how);
    return true;
  }

  static void define(caucus::kind<tenant>& kind) {
    kind.name("tenant").shards(variable("HAS_SHARDS").empty() ? 1 : 8);
    kind.field<&tenant::cents>("cents").field<&tenant::events>("events");
    kind.field<&tenant::home>("home").field<&tenant::letters>("letters");
    kind.message<&tenant::pay_at>("pay_at");
    kind.message<&tenant::pay_fee>("pay_fee");
    for (auto message : {kind.message<&tenant::deposit>("deposit"),
                         kind.message<&tenant::draw_code>("draw_code"),
                         kind.message<&tenant::note_region>("note_region"),
                         kind.message<&tenant::note>("note"),
                         kind.message<&tenant::move_to>("move_to"),
                         kind.message<&tenant::copy_letter>("copy_letter"),
                         kind.message<&tenant::pay>("pay"),
                         kind.message<&tenant::pay_by_timer>("pay_by_timer"),
                         kind.message<&tenant::pass>("pass"),
                         kind.message<&tenant::pass_by_timer>("pass_by_timer"),
                         kind.message<&tenant::pass_by_message>("pass_by_message"),
                         kind.message<&tenant::note_later>("note_later"),
                         kind.message<&tenant::crash>("crash"),
                         kind.message<&tenant::crash_by_timer>("crash_by_timer"),
                         kind.message<&tenant::crash_at>("crash_at"),
                         kind.message<&tenant::subscribe>("subscribe"),
                         kind.message<&tenant::balance>("balance"),
                         kind.message<&tenant::history>("history"),
                         kind.message<&tenant::address>("address"),
                         kind.message<&tenant::count_letters>("count_letters"),
                         kind.message<&tenant::peek>("peek"),
                         kind.message<&tenant::crash_in_query>("crash_in_query")})
      message.expose();
  }
};

struct booking {
  void run(caucus::steps& step, int64_t cents) {
    step.post("payments", {"/{}", step.name()}, cents).wait();
  }

  static void define(caucus::workflow_kind<booking>& kind) {
    kind.name("booking").shards(1).arguments("cents").start().expose();
  }
};

} // namespace

int main(int argc, char** argv) { return caucus::serve<tenant, booking>(argc, argv); }
