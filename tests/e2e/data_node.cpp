// Counters for measurements or, with the variable SHARDS, the products of example-inventory in so
// many shards. With LATE_INDEX, the kind `plain` has an index too.

#include "apps/examples/inventory.hpp"
#include "caucus/node.hpp"

namespace {

enum class variant { plain, fed, indexed, reindexed };

template <variant Variant>
struct tally {
  int32_t team = 0;
  int32_t count = 0;

  void add() { ++count; }

  static void define(caucus::kind<tally>& kind) {
    kind.name(std::array{"plain", "fed", "indexed", "reindexed"}.at(static_cast<size_t>(Variant)));
    kind.template field<&tally::team>("team").template field<&tally::count>("count");
    kind.template message<&tally::add>("add").expose();
    if (Variant == variant::reindexed)
      kind.template index<&tally::count>("count");
    if (Variant == variant::indexed
        || (Variant == variant::plain && ::secure_getenv("LATE_INDEX") != nullptr))
      kind.template index<&tally::team>("team").expose();
  }
};

void offer_products(caucus::node& node) {
  const auto* shards = ::secure_getenv("SHARDS");
  if (const auto done = node.offer_actors<inventory::product>(
        {.shards = static_cast<uint32_t>(std::stoul(shards))});
      !done)
    throw std::runtime_error{done.reason().what};
}

} // namespace

int main(int argc, char** argv) {
  if (::secure_getenv("SHARDS") != nullptr)
    return caucus::serve<>(argc, argv, offer_products);
  return caucus::serve<tally<variant::plain>, tally<variant::fed>, tally<variant::indexed>,
                       tally<variant::reindexed>>(argc, argv);
}
