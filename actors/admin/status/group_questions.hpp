#pragma once

#include "actors/admin/http/page_callers.hpp"
#include "caucus/messages.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace caucus {

/// What a replica has told about itself by the end of the time it had.
struct replica_answer {
  std::optional<group_members> members;
  std::optional<group_status> status; ///< The state machine takes part in this one.
};

/// Asks replicas of this node for those who mustn't wait: the threads of its port. Needs no thread
/// of its own, nor the application's scheduler, which may be what is wrong. Thread-safe.
class group_questions {
public:
  using callback = std::function<void(std::vector<replica_answer>)>;

  group_questions() : callers_{std::make_shared<page_callers>()} {}
  ~group_questions() { close(); }
  group_questions(const group_questions&) = delete;
  group_questions& operator=(const group_questions&) = delete;

  enum class about : uint8_t { members, all };

  /// `done` is called once, on any thread, with an answer for each of `whom`, in this order; not at
  /// all after `close`. It mustn't wait, nor throw.
  void ask(const std::vector<group_actor>& whom, about what, std::chrono::milliseconds limit,
           callback done);
  /// Calls `done` after a while. `any` is some replica.
  void wait(const group_actor& any, std::chrono::milliseconds pause, std::function<void()> done);
  /// When this returns, no `done` runs or will be called.
  void close();

private:
  class collector;

  /// `done` is called when so many requests are answered, and at the latest after `limit`.
  caf::strong_actor_ptr collect(const group_actor& any, size_t replicas, size_t requests,
                                std::chrono::milliseconds limit, callback done);

  std::shared_ptr<page_callers> callers_;
};

} // namespace caucus
