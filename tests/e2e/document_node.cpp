// Actors with large states, many elements and timers, in as many shards as SHARDS says.

#include "caucus/actor.hpp"
#include "caucus/node.hpp"

namespace {

struct reading {
  bool is_calibrated = true;

  static void define(caucus::fields<reading>& type) {
    type.name("reading").field<&reading::is_calibrated>("is_calibrated_by_the_maker");
  }
};

/// It doesn't compress.
std::string random_text(caucus::call& call, int32_t bytes) {
  std::string text;
  for (uint64_t bits = 0; std::cmp_less(text.size(), bytes); bits /= 64) {
    if (text.size() % 10 == 0)
      bits = call.random();
    text += static_cast<char>('0' + bits % 64);
  }
  return text;
}

struct document {
  int32_t folder = 0;
  int32_t views = 0;
  std::string text;
  std::vector<reading> readings;
  caucus::stored_map<int32_t, std::string> notes;

  void write(caucus::call& call, int32_t bytes) { text = random_text(call, bytes); }
  void measure(int32_t count) { readings.resize(static_cast<size_t>(count)); }
  void note(caucus::call& call, int32_t count, int32_t bytes) {
    while (count-- > 0)
      notes.set(count, random_text(call, bytes));
  }
  void drop(int32_t first, int32_t count) {
    while (count-- > 0)
      notes.erase(first + count);
  }
  int32_t oldest() const { return static_cast<int32_t>(notes.first(10).size()); }
  void clear() { notes.clear(); }
  int32_t view(int32_t times) { return views += times; }
  void view_later(caucus::call& call, int32_t milliseconds) {
    call.after<&document::view>(std::chrono::milliseconds{milliseconds}, 1);
  }
  void view_each(caucus::call& call, int32_t milliseconds) {
    call.timer("views").every<&document::view>(std::chrono::milliseconds{milliseconds}, 1);
  }
  void stop(caucus::call& call) { call.timer("views").cancel(); }
  void refuse_later(caucus::call& call) { call.after<&document::fail>(std::chrono::seconds{0}); }
  void fail() { throw std::runtime_error{"as wished"}; }
  void remove(caucus::call& call) { call.erase(); }
  std::string read() const { return text; }
  int32_t count() const { return views; }

  static void define(caucus::kind<document>& kind) {
    kind.name("document").field<&document::folder>("folder").field<&document::views>("views");
    kind.field<&document::text>("text").field<&document::readings>("readings");
    kind.field<&document::notes>("notes");
    kind.index<&document::folder>("folder").expose();
    kind.message<&document::write>("write", "bytes").expose();
    kind.message<&document::measure>("measure", "count").expose();
    kind.message<&document::note>("note", "count", "bytes").expose();
    kind.message<&document::drop>("drop", "first", "count").expose();
    kind.message<&document::oldest>("oldest").expose();
    kind.message<&document::clear>("clear").expose();
    kind.message<&document::view>("view", "times").expose();
    kind.message<&document::view_later>("view_later", "milliseconds").expose();
    kind.message<&document::view_each>("view_each", "milliseconds").expose();
    kind.message<&document::stop>("stop").expose();
    kind.message<&document::refuse_later>("refuse_later").expose();
    kind.message<&document::fail>("fail");
    kind.message<&document::remove>("remove").expose();
    kind.message<&document::read>("read").expose();
    kind.message<&document::count>("count").expose();
  }
};

void offer_documents(caucus::node& node) {
  const auto* shards = ::secure_getenv("SHARDS");
  if (const auto done = node.offer_actors<document>(
        {.shards = shards != nullptr ? static_cast<uint32_t>(std::stoul(shards)) : 1});
      !done)
    throw std::runtime_error{done.reason().what};
}

} // namespace

int main(int argc, char** argv) { return caucus::serve<>(argc, argv, offer_documents); }
