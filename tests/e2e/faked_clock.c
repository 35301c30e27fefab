// For LD_PRELOAD: a process whose wall clock is set, or that believes to have slept through a suspension
// of its machine. The file that CLOCK names has three numbers, read at every look at a clock: by how many
// milliseconds the wall clock is ahead, how many of the past ones the machine was suspended, and how many
// the test has skipped, so that it needn't wait for them.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t* told;

__attribute__((constructor)) static void open_file(void) {
  const char* path = getenv("CLOCK");
  int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  void* at = file < 0 ? MAP_FAILED : mmap(0, 3 * sizeof *told, PROT_READ, MAP_SHARED, file, 0);
  if (at == MAP_FAILED)
    abort();
  close(file);
  told = at;
}

/// By how much a clock differs from the machine's. Only CLOCK_BOOTTIME counts suspensions.
static int64_t shift_of(clockid_t clock) {
  switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE: return told ? told[0] : 0;
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW: return told ? -told[1] : 0;
    case CLOCK_BOOTTIME: return told ? told[2] : 0;
    default: return 0;
  }
}

static struct timespec shifted(struct timespec x, int64_t ms) {
  int64_t ns = x.tv_nsec + ms % 1000 * 1000000;
  x.tv_sec += ms / 1000 + (ns >= 1000000000) - (ns < 0);
  x.tv_nsec = ns + (ns < 0 ? 1000000000 : 0) - (ns >= 1000000000 ? 1000000000 : 0);
  return x;
}

int clock_gettime(clockid_t clock, struct timespec* now) {
  int failed = (int)syscall(SYS_clock_gettime, clock, now);
  if (!failed)
    *now = shifted(*now, shift_of(clock));
  return failed;
}

// The kernel waits by its own clocks.
int pthread_cond_clockwait(pthread_cond_t* cond, pthread_mutex_t* mutex, clockid_t clock,
                           const struct timespec* until) {
  static int (*wait)(pthread_cond_t*, pthread_mutex_t*, clockid_t, const struct timespec*);
  if (!wait)
    *(void**)&wait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
  struct timespec real = shifted(*until, -shift_of(clock));
  return wait(cond, mutex, clock, &real);
}
