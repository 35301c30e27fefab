#include "actors/modules/comparison/digests.hpp"

namespace caucus::modules {

void digests::declare(command_table& table) {
  table.add_command<digest_vote>(commands::compare, [this](const auto& x) { compare(x); });
}

void digests::compare(const digest_vote& vote) {
  if (vote.format == states_.digest_format() && votes_.is_outvoted_by(vote))
    throw std::runtime_error{"after entry " + std::to_string(vote.index)
                             + " its state differed from that of most replicas: a handler uses "
                               "something that differs between them"};
}

bool digests::is_due(index_t previous) const {
  const auto* option = context_.listener.compare_entries;
  const auto every = option != nullptr ? option->load(std::memory_order_relaxed) : 0;
  // A replay may run another program than the one that has voted.
  return every != 0 && !context_.shard
         && context_.now.index.value() / every != previous.value() / every
         && !context_.now.is_replay;
}

void digests::report(uint64_t digest) {
  const auto index = context_.now.index.value();
  votes_.note_own(index, digest);
  if (context_.listener.on_digest)
    context_.listener.on_digest(
      {.index = index, .digest = digest, .format = states_.digest_format()});
}

} // namespace caucus::modules
