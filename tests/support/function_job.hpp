#pragma once

#include "actors/workers/stand_in.hpp"
#include "actors/workers/worker.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"

#include <functional>

namespace caucus::testing {

/// Runs a function until that says that it is done.
class function_job final : public spelling::counted_job, public runs_anywhere {
public:
  function_job(std::function<bool()> what, bool is_quick)
    : what_{std::move(what)}, is_quick_{is_quick} {}

  resume_result resume(spelling::run_queue* /*host*/, size_t /*messages*/) override {
    return what_() ? done : resume_later;
  }
  [[nodiscard]] bool is_quick() const noexcept override { return is_quick_; }

private:
  std::function<bool()> what_;
  bool is_quick_;
};

inline void run_on(worker& where, std::function<bool()> what, bool is_quick = false) {
  spelling::run_later(*where.home(), new function_job{std::move(what), is_quick});
}

} // namespace caucus::testing
