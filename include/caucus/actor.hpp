#pragma once

// An actor as a plain class (docs/reference/actor-classes.md). Includes nothing of CAF.
//
//     struct counter {
//       int64_t count = 0;
//
//       int64_t add(int64_t amount) { return count += amount; }
//
//       static void define(caucus::kind<counter>& kind) {
//         kind.name("counter").field<&counter::count>("count");
//         kind.message<&counter::add>("add", "amount").expose();
//       }
//     };
//
//     int main(int argc, char** argv) { return caucus::serve<counter>(argc, argv); }

#include "caucus/actor_ref.hpp"
#include "caucus/collections.hpp"
#include "caucus/kind_ref.hpp"

namespace caucus {

class node;

namespace classes {
int serve(int argc, char** argv, std::initializer_list<const definition*> kinds,
          void (*on_start)(node&));
}

/// A whole `main`: reads a node's options, offers each class as a kind of named actors, and serves
/// until SIGTERM or SIGINT. Call it before any thread is started. `on_start` runs after the offers,
/// and may throw to end the program.
/// @returns 0 after an orderly stop. 1 after a failure, with the reason on standard error.
template <class... Actors>
int serve(int argc, char** argv, void (*on_start)(node&) = nullptr) {
  return classes::serve(argc, argv, {&classes::definition_of<Actors>()...}, on_start);
}

} // namespace caucus
