// A program whose handler uses a member function that is no message. With the argument "told", the
// mistake is in a class that the program doesn't offer.

#include <caucus/actor.hpp>

namespace {

bool has_nameless_chime = false;

} // namespace

struct chime {
  void sound() {}

  static void define(caucus::kind<chime>& kind) {
    kind.name(has_nameless_chime ? "" : "chime").message<&chime::sound>("sound");
  }
};

struct bell {
  void press(caucus::call& call) { call.timer("soon").after<&bell::ring>(std::chrono::seconds{1}); }
  void ring(caucus::call& call) { call.tell<&chime::sound>("hall"); }

  static void define(caucus::kind<bell>& kind) {
    kind.name("bell").message<&bell::press>("press");
    if (has_nameless_chime)
      kind.message<&bell::ring>("ring");
  }
};

int main(int argc, char** argv) {
  has_nameless_chime = argc > 1 && std::string_view{argv[1]} == "told";
  return caucus::serve<bell>(1, argv);
}
