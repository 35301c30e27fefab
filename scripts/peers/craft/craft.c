// Measures canonical/raft: three processes with the library's own TCP transport and disk backend,
// and a state machine that does nothing. The first process becomes the leader and makes the load.
// Each client has one raft_apply() outstanding.
//
// usage: craft DIR SECONDS CLIENTS,CLIENTS,... PORT PORT PORT
#include <raft.h>
#include <raft/uv.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum {
  node_count = 3,
  command_bytes = 256,
  warm_up_seconds = 1,
  election_seconds_max = 60,
  latencies_max = 1 << 23,
  ticks_per_second = 100, // USER_HZ, the unit of the times in /proc.
  // With its default of a snapshot every 1,024 entries, the library reaches only half its rate.
  entries_between_snapshots = 100000,
  entries_kept_behind_snapshot = 20000,
};

static pid_t pids[node_count];
static char addresses[node_count][32];
static struct raft replica;

static void fail(const char* what, const char* reason) {
  fprintf(stderr, "craft: %s: %s\n", what, reason);
  exit(1);
}

#define CHECK(call)                                                                                \
  do {                                                                                             \
    const int status = (call);                                                                     \
    if (status != 0)                                                                               \
      fail(#call, raft_strerror(status));                                                          \
  } while (0)

// Time, CPU time and memory

struct usage {
  double cpu_seconds;         // The three nodes.
  double machine_cpu_seconds; // All processes, and the kernel.
  double resident_mib;        // The three nodes.
};

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec * 1e-9;
}

// Returns the beginning of a file, in a buffer that the next call overwrites.
static const char* read_file(const char* path) {
  static char text[4096];
  FILE* file = fopen(path, "r");
  if (!file)
    fail(path, "can't be read");
  text[fread(text, 1, sizeof text - 1, file)] = '\0';
  fclose(file);
  return text;
}

static struct usage read_usage(void) {
  struct usage result = {0};
  double user = 0, nice = 0, system = 0, irq = 0, soft_irq = 0;
  sscanf(read_file("/proc/stat"), "cpu %lf %lf %lf %*f %*f %lf %lf", &user, &nice, &system, &irq,
         &soft_irq);
  result.machine_cpu_seconds = (user + nice + system + irq + soft_irq) / ticks_per_second;
  for (int i = 0; i < node_count; ++i) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/stat", pids[i]);
    const char* after_name = strrchr(read_file(path), ')') + 1;
    sscanf(after_name, " %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %lf %lf", &user, &system);
    result.cpu_seconds += (user + system) / ticks_per_second;
    snprintf(path, sizeof path, "/proc/%d/status", pids[i]);
    const char* resident = strstr(read_file(path), "VmRSS:");
    if (!resident)
      fail(addresses[i], "the node has ended");
    result.resident_mib += atof(resident + strlen("VmRSS:")) / 1024;
  }
  return result;
}

// The load, in the leader's process

enum phase { electing, draining, warming_up, measuring };

static struct {
  char* remaining_client_counts; // One number for each measurement to come, separated by commas.
  double seconds;
  enum phase phase;
  double phase_start;
  int clients;
  int active_clients;
  long failures;
  struct usage usage_at_start;
  size_t latency_count;
  float latencies_ms[latencies_max];
} load;

struct client {
  struct raft_apply request;
  double sent_at;
};

static void enter(enum phase next) {
  load.phase = next;
  load.phase_start = now();
}

static void end_client(struct client* client) {
  --load.active_clients;
  free(client);
}

static void on_applied(struct raft_apply* request, int status, void* result);

static void send_command(struct client* client) {
  struct raft_buffer command = {raft_malloc(command_bytes), command_bytes};
  memset(command.base, 0x5a, command_bytes);
  client->request.data = client;
  client->sent_at = now();
  if (raft_apply(&replica, &client->request, &command, 1, on_applied) != 0) {
    ++load.failures;
    raft_free(command.base);
    end_client(client);
  }
}

static void on_applied(struct raft_apply* request, int status, void* result) {
  (void)result;
  struct client* client = request->data;
  if (status != 0)
    ++load.failures;
  else if (load.phase == measuring && load.latency_count < latencies_max)
    load.latencies_ms[load.latency_count++] = (float)((now() - client->sent_at) * 1e3);
  if (status == 0 && load.phase != draining)
    send_command(client);
  else
    end_client(client);
}

static void start_clients(int count) {
  load.clients = load.active_clients = count;
  load.latency_count = 0;
  load.failures = 0;
  enter(warming_up);
  for (int i = 0; i < count; ++i)
    send_command(calloc(1, sizeof(struct client)));
}

static int compare_floats(const void* left, const void* right) {
  const float a = *(const float*)left, b = *(const float*)right;
  return (a > b) - (a < b);
}

static double percentile_ms(double share) {
  return load.latencies_ms[(size_t)(share * (load.latency_count - 1))];
}

static void print_result(double seconds) {
  const struct usage end = read_usage();
  const double cpu = end.cpu_seconds - load.usage_at_start.cpu_seconds;
  const double machine_cpu = end.machine_cpu_seconds - load.usage_at_start.machine_cpu_seconds;
  if (load.latency_count == 0)
    fail("the measurement", "no command succeeded");
  qsort(load.latencies_ms, load.latency_count, sizeof(float), compare_floats);
  printf("{\"clients\":%d,\"ops_s\":%.0f,\"p50_ms\":%.3f,\"p99_ms\":%.3f,\"p999_ms\":%.3f,"
         "\"cpu_s_per_1000\":%.4f,\"srv_rss_MiB\":%.0f,\"foreign_cores\":%.2f,\"errs\":%ld}\n",
         load.clients, load.latency_count / seconds, percentile_ms(0.5), percentile_ms(0.99),
         percentile_ms(0.999), cpu / load.latency_count * 1000, end.resident_mib,
         (machine_cpu - cpu) / seconds, load.failures);
  fflush(stdout);
}

static void stop_followers_and_exit(void) {
  for (int i = 1; i < node_count; ++i) {
    kill(pids[i], SIGKILL);
    waitpid(pids[i], NULL, 0);
  }
  exit(0);
}

// Moves the load from phase to phase. A timer calls it every 20 ms.
static void advance_load(uv_timer_t* timer) {
  (void)timer;
  const double elapsed = now() - load.phase_start;
  switch (load.phase) {
    case electing:
      if (raft_state(&replica) == RAFT_LEADER)
        enter(draining);
      else if (elapsed > election_seconds_max)
        fail(addresses[0], "the node didn't become the leader");
      break;
    case draining: // The clients of the previous measurement get their last answers.
      if (load.active_clients > 0)
        break;
      if (!load.remaining_client_counts)
        stop_followers_and_exit();
      start_clients(atoi(strsep(&load.remaining_client_counts, ",")));
      break;
    case warming_up:
      if (elapsed > warm_up_seconds) {
        enter(measuring);
        load.usage_at_start = read_usage();
      }
      break;
    case measuring:
      if (elapsed > load.seconds) {
        enter(draining);
        print_result(elapsed);
      }
      break;
  }
}

// The nodes

static int apply_nothing(struct raft_fsm* machine, const struct raft_buffer* command,
                         void** result) {
  (void)machine, (void)command;
  *result = NULL;
  return 0;
}

static int make_empty_snapshot(struct raft_fsm* machine, struct raft_buffer** buffers,
                               unsigned* count) {
  (void)machine;
  *count = 1;
  *buffers = raft_malloc(sizeof **buffers);
  **buffers = (struct raft_buffer){raft_calloc(1, 8), 8};
  return 0;
}

static int restore_nothing(struct raft_fsm* machine, struct raft_buffer* snapshot) {
  (void)machine;
  raft_free(snapshot->base);
  return 0;
}

// Runs the node with this index until its process ends.
static void run_node(int index, const char* parent_directory) {
  static uv_loop_t loop;
  static uv_timer_t timer;
  static struct raft_uv_transport transport;
  static struct raft_io io;
  static struct raft_fsm machine = {.version = 1,
                                    .apply = apply_nothing,
                                    .snapshot = make_empty_snapshot,
                                    .restore = restore_nothing};
  const bool is_leader = index == 0;

  char directory[1024];
  snprintf(directory, sizeof directory, "%s/n%d", parent_directory, index + 1);
  mkdir(directory, 0755);
  uv_loop_init(&loop);
  CHECK(raft_uv_tcp_init(&transport, &loop));
  CHECK(raft_uv_init(&io, &loop, directory, &transport));
  raft_uv_set_connect_retry_delay(&io, 100);
  CHECK(raft_init(&replica, &io, &machine, index + 1, addresses[index]));
  // The node with the shortest timeout wins the first election.
  raft_set_election_timeout(&replica, is_leader ? 1000 : 4000);
  raft_set_heartbeat_timeout(&replica, 100);
  raft_set_snapshot_threshold(&replica, entries_between_snapshots);
  raft_set_snapshot_trailing(&replica, entries_kept_behind_snapshot);

  struct raft_configuration members;
  raft_configuration_init(&members);
  for (int i = 0; i < node_count; ++i)
    CHECK(raft_configuration_add(&members, i + 1, addresses[i], RAFT_VOTER));
  CHECK(raft_bootstrap(&replica, &members));
  raft_configuration_close(&members);
  CHECK(raft_start(&replica));

  if (is_leader) {
    enter(electing);
    uv_timer_init(&loop, &timer);
    uv_timer_start(&timer, advance_load, 50, 20);
  }
  uv_run(&loop, UV_RUN_DEFAULT);
}

int main(int argc, char** argv) {
  if (argc != 4 + node_count)
    fail("usage", "craft DIR SECONDS CLIENTS,CLIENTS,... PORT PORT PORT");
  load.seconds = atof(argv[2]);
  load.remaining_client_counts = argv[3];
  for (int i = 0; i < node_count; ++i)
    snprintf(addresses[i], sizeof addresses[i], "127.0.0.1:%s", argv[4 + i]);
  signal(SIGPIPE, SIG_IGN);

  pids[0] = getpid();
  for (int i = 1; i < node_count; ++i) {
    pids[i] = fork();
    if (pids[i] < 0)
      fail("fork", "no process could be started");
    if (pids[i] == 0) {
      prctl(PR_SET_PDEATHSIG, SIGKILL); // A follower ends with the leader's process.
      run_node(i, argv[1]);
      return 1;
    }
  }
  run_node(0, argv[1]);
  return 1;
}
