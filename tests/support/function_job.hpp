#pragma once

#include "actors/workers/worker.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"

#include <functional>

namespace caucus::testing {

/// Runs a function until that says that it is done.
class function_job final : public spelling::counted_job {
public:
  explicit function_job(std::function<bool()> what) : what_{std::move(what)} {}

  resume_result resume(spelling::run_queue* /*host*/, size_t /*messages*/) override {
    return what_() ? done : resume_later;
  }

private:
  std::function<bool()> what_;
};

inline void run_on(worker& where, std::function<bool()> what) {
  spelling::run_later(*where.home(), new function_job{std::move(what)});
}

} // namespace caucus::testing
