// Measures the limits that a machine sets for any replicated log. It prints one JSON object for
// each measurement, which the field "t" names:
//
//   fdatasync     writes of one record, each followed by fdatasync, by one thread and by three
//   direct_dsync  writes of one block to a file opened with O_DIRECT | O_DSYNC
//   seq_write     a sequential write of 1 GiB with O_DIRECT
//   tcp_pingpong  round trips of one record on loopback
//
// usage: limits DIR SECONDS
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
  record_bytes = 256,
  block_bytes = 4096,
  chunk_bytes = 1 << 20,
  log_bytes = 64 << 20,
  sequential_bytes = 1 << 30,
  writers_max = 3,
  samples_max = 1 << 21,
};

static const char* directory;
static double seconds;
static _Alignas(block_bytes) char payload[chunk_bytes]; // O_DIRECT needs the alignment.

static void require(bool succeeded, const char* what) {
  if (!succeeded) {
    perror(what);
    exit(1);
  }
}

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec * 1e-9;
}

static int compare_doubles(const void* left, const void* right) {
  const double a = *(const double*)left, b = *(const double*)right;
  return (a > b) - (a < b);
}

static double median_us(double* durations, size_t count) {
  qsort(durations, count, sizeof *durations, compare_doubles);
  return durations[(count - 1) / 2] * 1e6;
}

// Returns the path of a file, in a buffer that the next call overwrites.
static const char* path_of(int file_number) {
  static char path[4096];
  snprintf(path, sizeof path, "%s/%d.dat", directory, file_number);
  return path;
}

static void write_chunks(int file, off_t total_bytes) {
  for (off_t offset = 0; offset < total_bytes; offset += chunk_bytes)
    require(pwrite(file, payload, chunk_bytes, offset) == chunk_bytes, "pwrite");
}

// Writes the whole file once, so that later syncs have no size or extent to change.
static int open_preallocated(int file_number, int flags) {
  const int file = open(path_of(file_number), O_WRONLY | O_CREAT | O_EXCL, 0644);
  require(file >= 0, "open");
  write_chunks(file, log_bytes);
  require(fsync(file) == 0, "fsync");
  close(file);
  const int reopened = open(path_of(file_number), O_WRONLY | flags);
  require(reopened >= 0, "open");
  return reopened;
}

struct writer {
  pthread_t thread;
  int file;
  bool is_direct;
  double* durations;
  size_t count;
};

static void* write_durably(void* argument) {
  struct writer* self = argument;
  const ssize_t length = self->is_direct ? block_bytes : record_bytes;
  double time = now();
  for (const double end = time + seconds; time < end && self->count < samples_max;) {
    const off_t offset = self->count * length % log_bytes;
    require(pwrite(self->file, payload, length, offset) == length, "pwrite");
    if (!self->is_direct)
      require(fdatasync(self->file) == 0, "fdatasync");
    const double start = time;
    time = now();
    self->durations[self->count++] = time - start;
  }
  return NULL;
}

static void measure_syncs(int writer_count, bool is_direct) {
  struct writer writers[writers_max];
  double* durations = malloc(sizeof(double) * samples_max * writer_count);
  for (int i = 0; i < writer_count; ++i)
    writers[i] = (struct writer){.file = open_preallocated(i, is_direct ? O_DIRECT | O_DSYNC : 0),
                                 .is_direct = is_direct,
                                 .durations = durations + i * samples_max};
  for (int i = 0; i < writer_count; ++i)
    pthread_create(&writers[i].thread, NULL, write_durably, &writers[i]);
  for (int i = 0; i < writer_count; ++i)
    pthread_join(writers[i].thread, NULL);
  size_t count = 0;
  for (int i = 0; i < writer_count; ++i) {
    memmove(durations + count, writers[i].durations, writers[i].count * sizeof(double));
    count += writers[i].count;
    close(writers[i].file);
    unlink(path_of(i));
  }
  printf("{\"t\":\"%s\",\"prealloc\":1,\"writers\":%d,\"batch\":1,\"syncs_s_per_writer\":%.0f,"
         "\"p50_us\":%.0f}\n",
         is_direct ? "direct_dsync" : "fdatasync", writer_count, count / seconds / writer_count,
         median_us(durations, count));
  free(durations);
}

static void measure_sequential_write(void) {
  const int file = open(path_of(0), O_WRONLY | O_CREAT | O_EXCL | O_DIRECT, 0644);
  require(file >= 0, "open");
  if (fallocate(file, 0, 0, sequential_bytes) != 0)
    perror("fallocate"); // The measurement works without it, but may be slower.
  const double start = now();
  write_chunks(file, sequential_bytes);
  require(fdatasync(file) == 0, "fdatasync");
  printf("{\"t\":\"seq_write\",\"direct\":1,\"MB_s\":%.0f}\n",
         sequential_bytes / (now() - start) / 1e6);
  close(file);
  unlink(path_of(0));
}

static void disable_nagle(int connection) {
  const int yes = 1;
  setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
}

static bool send_record(int connection) {
  return write(connection, payload, record_bytes) == record_bytes;
}

static bool receive_record(int connection) {
  char record[record_bytes];
  return recv(connection, record, record_bytes, MSG_WAITALL) == record_bytes;
}

// Accepts one connection, and answers each record until the connection is closed.
static void* answer_records(void* listener) {
  const int connection = accept(*(int*)listener, NULL, NULL);
  disable_nagle(connection);
  while (receive_record(connection) && send_record(connection)) {
  }
  close(connection);
  return NULL;
}

static void measure_round_trips(void) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t address_size = sizeof address;
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  require(bind(listener, &address, address_size) == 0 && listen(listener, 1) == 0
            && getsockname(listener, &address, &address_size) == 0,
          "listen");
  pthread_t server;
  pthread_create(&server, NULL, answer_records, &listener);
  const int connection = socket(AF_INET, SOCK_STREAM, 0);
  require(connect(connection, &address, address_size) == 0, "connect");
  disable_nagle(connection);

  double* durations = malloc(sizeof(double) * samples_max);
  size_t count = 0;
  double time = now();
  for (const double end = time + seconds; time < end && count < samples_max;) {
    require(send_record(connection) && receive_record(connection), "round trip");
    const double start = time;
    time = now();
    durations[count++] = time - start;
  }
  close(connection);
  pthread_join(server, NULL);
  close(listener);
  printf("{\"t\":\"tcp_pingpong\",\"bytes\":%d,\"rtt_p50_us\":%.1f}\n", record_bytes,
         median_us(durations, count));
  free(durations);
}

int main(int argc, char** argv) {
  if (argc != 3 || atof(argv[2]) <= 0) {
    fprintf(stderr, "usage: limits DIR SECONDS\n");
    return 2;
  }
  directory = argv[1];
  seconds = atof(argv[2]);
  memset(payload, 0x5a, sizeof payload);
  measure_syncs(1, false);
  measure_syncs(writers_max, false);
  measure_syncs(1, true);
  measure_sequential_write();
  measure_round_trips();
  return 0;
}
