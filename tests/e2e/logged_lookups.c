// For LD_PRELOAD: writes each name that the process looks up to standard error.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>

int getaddrinfo(const char* name, const char* service, const struct addrinfo* hints,
                struct addrinfo** found) {
  __typeof__(getaddrinfo)* next = dlsym(RTLD_NEXT, "getaddrinfo");
  fprintf(stderr, "lookup %s\n", name);
  return next(name, service, hints, found);
}
