// The linker redirects a test's calls of the clock functions to these (`--wrap`). This file is an
// object of its own, so that a program that is linked without those options doesn't need it.

#include "testing/shifted_clocks.hpp"

#include <ctime>

#include <sys/time.h>

namespace caucus::testing {

using std::chrono::steady_clock;
using std::chrono::system_clock;

system_clock::time_point real_system_now() noexcept
  asm("__real__ZNSt6chrono3_V212system_clock3nowEv");
steady_clock::time_point real_steady_now() noexcept
  asm("__real__ZNSt6chrono3_V212steady_clock3nowEv");
time_t real_time(time_t* into) noexcept asm("__real_time");
int real_clock_gettime(clockid_t clock, timespec* into) noexcept asm("__real_clock_gettime");
int real_gettimeofday(timeval* into, void* zone) noexcept asm("__real_gettimeofday");

system_clock::time_point shifted_system_now() noexcept
  asm("__wrap__ZNSt6chrono3_V212system_clock3nowEv");
steady_clock::time_point shifted_steady_now() noexcept
  asm("__wrap__ZNSt6chrono3_V212steady_clock3nowEv");
time_t shifted_time(time_t* into) noexcept asm("__wrap_time");
int shifted_clock_gettime(clockid_t clock, timespec* into) noexcept asm("__wrap_clock_gettime");
int shifted_gettimeofday(timeval* into, void* zone) noexcept asm("__wrap_gettimeofday");

system_clock::time_point shifted_system_now() noexcept { return real_system_now() + clock_shift; }

steady_clock::time_point shifted_steady_now() noexcept { return real_steady_now() + clock_shift; }

time_t shifted_time(time_t* into) noexcept {
  const auto now = real_time(nullptr) + clock_shift.count();
  if (into != nullptr)
    *into = now;
  return now;
}

int shifted_clock_gettime(clockid_t clock, timespec* into) noexcept {
  const auto status = real_clock_gettime(clock, into);
  if (status == 0)
    into->tv_sec += clock_shift.count();
  return status;
}

int shifted_gettimeofday(timeval* into, void* zone) noexcept {
  const auto status = real_gettimeofday(into, zone);
  if (status == 0 && into != nullptr)
    into->tv_sec += clock_shift.count();
  return status;
}

} // namespace caucus::testing
