// A program whose handler uses a member function that is no message.

#include <caucus/actor.hpp>

struct bell {
  void press(caucus::call& call) { call.timer("soon").after<&bell::ring>(std::chrono::seconds{1}); }
  void ring() {}

  static void define(caucus::kind<bell>& kind) { kind.name("bell").message<&bell::press>("press"); }
};

int main(int argc, char** argv) { return caucus::serve<bell>(argc, argv); }
