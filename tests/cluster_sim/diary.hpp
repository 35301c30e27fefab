#pragma once

#include "actors/modules/common/handler_probe.hpp"
#include "caucus/actor.hpp"
#include "tests/cluster_sim/run_book.hpp"

namespace caucus::cluster_sim {

/// A named actor whose handlers do random things: they send messages, set timers, call a provider
/// and write large states. Each run adds `#` and its number in the `run_book` to the words, so the
/// words show which runs have counted.
struct diary {
  static constexpr uint64_t count = 4; ///< Their names are the numbers below it.
  static constexpr auto refusal_code = "declined";

  std::string words = "^"; ///< A refusal would replace an empty message.
  std::string ballast;
  uint64_t ballast_hash = 0;
  std::vector<uint64_t> pulses; ///< The tasks that the repeating timer has left.

  /// Adds the word and returns all words. A refusal has the earlier words as its message.
  reply<std::string> write(call& now, const std::string& word);
  [[nodiscard]] std::string read() const;
  /// Handles a message or a timer, and returns the number of the run.
  uint64_t handle(call& now, uint64_t task);
  void take_answer(call& now, uint64_t task, uint64_t answering_run);
  void take_receipt(call& now, uint64_t task, const std::string& key);
  /// Each firing calls the provider with the same bytes.
  void pulse(call& now);

  static void define(kind<diary>& type) {
    type.name("diary").field<&diary::words>("words").field<&diary::pulses>("pulses");
    type.field<&diary::ballast>("ballast").field<&diary::ballast_hash>("ballast_hash");
    type.message<&diary::write>("write", "word");
    type.message<&diary::read>("read");
    type.message<&diary::handle>("handle", "task");
    type.message<&diary::take_answer>("take_answer", "task", "run");
    type.message<&diary::take_receipt>("take_receipt", "task", "key");
    type.message<&diary::pulse>("pulse");
  }
};

/// For one start of a node: gives its diaries random numbers of their own, and makes this
/// percentage of their handlers late.
std::shared_ptr<handler_probe> make_diary_probe(std::shared_ptr<run_book> book, uint64_t seed,
                                                uint64_t late_percent);

} // namespace caucus::cluster_sim
