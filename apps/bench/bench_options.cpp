#include "apps/bench/bench_options.hpp"

#include "apps/bench/harness/failure.hpp"
#include "apps/serving/number_option.hpp"

#include <iostream>

namespace caucus::bench {

namespace {

constexpr auto help_text =
  R"(caucus-bench measures a cluster on this machine: real nodes, loopback, real disks.

usage: caucus-bench          --data DIR [--clients 1,64,256,1000] [--payload 256] [--seconds 10]
                             [--nodes 3] [--json] [--keep]
       caucus-bench failover --data DIR [--rounds 20] [--nodes 3] [--groups N [--busy]]
                             [--json] [--keep]
       caucus-bench wal      --data DIR [--seconds 20] [--rounds 41] [--json] [--keep]
       caucus-bench recovery --data DIR [--bytes 1073741824] [--rounds 7] [--json] [--keep]
       caucus-bench restart  --data DIR [--groups 10000] [--bytes 1073741824] [--payload 8192]
                             [--rounds 3] [--json] [--keep]
       caucus-bench gc       --data DIR [--bytes 1073741824] [--clients 16] [--rate 200]
                             [--seconds 10] [--rounds 3] [--json] [--keep]
       caucus-bench snapshot --data DIR [--state shared], and the options of gc
       caucus-bench replicated --data DIR [--clients 256] [--payload 256] [--seconds 20]
                             [--rounds 11] [--nodes 3] [--json] [--keep]
       caucus-bench remote   --data DIR [--tls-cert FILE --tls-key FILE --tls-ca FILE], and the
                             options of replicated
       caucus-bench groups   --data DIR [--groups 10000] [--clients 1000] [--payload 256]
                             [--seconds 30] [--rounds 5] [--nodes 3] [--json] [--keep]
       caucus-bench large    --data DIR [--clients 64] [--payload 65536] [--seconds 14]
                             [--rounds 7] [--nodes 3] [--json] [--keep]
       caucus-bench actors   --data DIR [--actors 10000000] [--clients 1000] [--seconds 60]
                             [--rounds 5] [--nodes 3] [--json] [--keep]
       caucus-bench forms    --data DIR [--clients 1000] [--seconds 60] [--rounds 5] [--json]
       caucus-bench calls    --data DIR [--clients 1000] [--seconds 60] [--rounds 5] [--json]
       caucus-bench actor-scale --data DIR [--actors 10000000] [--clients 1000] [--seconds 60]
                             [--json] [--keep]

Without a command it measures throughput and latency. It starts a new cluster for each number of
clients. Each client is an actor in the leader's process and has one command outstanding. It gets
its answer when the command is applied, and checks it. The measurement begins after 1 s of warm-up.
Afterwards all processes are killed with SIGKILL and restarted. `verified` says whether the
restarted nodes have all acknowledged commands.

  failover    kills the leader with SIGKILL in each round and measures the time to the next
              acknowledged write. A client tries to write every 10 ms. With --groups it kills a
              node, and waits for a write to each group. They sleep before, unless --busy is given.
  wal         compares the log's writer with raw loops that write as many bytes with the same
              guarantees. They take turns.
  recovery    measures how fast a log is opened that is in the page cache.
  restart     fills the logs of all nodes, kills one node with SIGKILL and restarts it 12 s later.
              Measures the time until each of its groups has applied everything committed before.
  gc          measures the latency of clients that send at a fixed rate, first undisturbed, then
              while the log's garbage collector frees space.
  snapshot    the same while a snapshot is made and sent to a follower. Also measures the clients
              that change the state in the snapshot.
  replicated  runs all nodes in one process. Compares commands to a replicated actor with the same
              commands sent as bytes, and its queries with those to a plain actor. With one
              client it also compares commands on a follower with those on the leader.
  remote      compares the ways in which a program without a node sends commands: through CAF's
              network, through the nodes' port, and there with TLS if a certificate for 127.0.0.1
              is given.
  groups      runs all nodes in one process. Compares the commands that one group executes with
              those of a tenth of the groups, of all, and of a tenth with eight times the clients.
              Also tells the memory of an idle replica, before and after that load.
  large       runs all nodes in one process. Compares large commands of random bytes with one plain
              writer for each node, and with commands of JSON. Only here commands are compressed.
  actors      runs all nodes in one process. Compares commands to one replicated actor with commands
              to random named actors among a hundredth of --actors and among all, and with
              transfers. With one client it compares a named actor with a placed group.
  forms       compares an actor class with the same actor in the form with atoms, as actors does.
  calls       compares outside calls to a prompt service in this process with transfers.
  actor-scale fills the nodes with a tenth of --actors, then with all. Measures the time per command
              and per snapshot byte, the nodes' memory, and a restart after SIGKILL under load.

replicated, remote, groups, large and actors compare several ways to ask. These take turns and share
--seconds, and use the first number of --clients. A ratio comes with its 95 % interval, which needs
several rounds. Its verdict says "probably" if the target lies within that interval.

  --data DIR     directory for the nodes' data, not on tmpfs. The data is removed unless --keep.
  --clients N,…  number of clients, for each measurement
  --payload N    size of a command in bytes
  --seconds N    time per measurement, after the warm-up
  --nodes N      number of nodes
  --rounds N     number of kills, recoveries or repetitions
  --bytes N      size of the log that is recovered or freed, or of the snapshot
  --state KIND   what the snapshot is made of: shared, a replicated actor with its records in a
                 caucus::shared_map; map, the same in a std::map; sized, a machine with nothing
                 to copy
  --rate N       commands a second, of all clients that send at a fixed rate
  --groups N     number of groups on each node; at least 20 for groups
  --actors N     number of named actors, each with 100 bytes of state
  --tls-cert FILE, --tls-key FILE, --tls-ca FILE
                 the nodes encrypt their connections; the certificate must name 127.0.0.1
  --json         print one JSON object a line
  --keep         keep the nodes' directories and logs
  --NAME VALUE   any option of a node, such as --election-ticks 20
)";

void add_options(CLI::App& app, bench_options& x) {
  const auto add_number = [&app](const char* name, auto& value, uint64_t min, uint64_t max) {
    return app.add_option(name, value)->transform(serving::whole_number(min, max));
  };
  auto* clients = add_number("--clients", x.clients, 1, 60'000);
  clients->delimiter(',')->allow_extra_args(false)->trigger_on_parse(); // The last list counts.
  add_number("--payload", x.payload_bytes, 1, 1 << 20);
  add_number("--seconds", x.seconds, 1, 3600);
  add_number("--nodes", x.nodes, 1, 9);
  add_number("--rounds", x.rounds, 1, 10'000);
  add_number("--bytes", x.bytes, 1 << 20, uint64_t{1} << 40);
  add_number("--groups", x.groups, 1, 100'000);
  add_number("--actors", x.actors, 1000, 1'000'000'000);
  add_number("--rate", x.rate, 1, 1'000'000);
  add_number("--id", x.id, 1, 9);
  app.add_option("--state", x.state)->check(CLI::IsMember({"shared", "map", "sized"}));
  app.add_option("--data", x.data);
  app.add_option("--members", x.members);
  app.add_option("--tls-cert", x.tls_cert);
  app.add_option("--tls-key", x.tls_key);
  app.add_option("--tls-ca", x.tls_ca);
  app.add_flag("--json", x.json);
  app.add_flag("--keep", x.keep);
  app.add_flag("--busy", x.is_busy);
  app.add_flag("--named-groups", x.has_named_groups);
  for (const auto& known : option_table()) {
    const auto note = [&x, name = known.name](const std::string& text) {
      x.node.emplace_back(name, text);
    };
    app.add_option_function<std::string>(std::format("--{}", known.name), note)->trigger_on_parse();
  }
}

} // namespace

std::optional<bench_options> parse_command_line(int argc, char** argv, bench_options options) {
  CLI::App app;
  app.option_defaults()->take_last();
  add_options(app, options);
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    std::cout << help_text;
    return std::nullopt;
  } catch (const CLI::ParseError& wrong) {
    fail("{}; see --help", wrong.what());
  }
  make_node_options(options); // Refuses a bad value before anything is written.
  if (options.data.empty())
    fail("--data DIR is missing; name a directory on a real disk");
  return options;
}

node_options make_node_options(const bench_options& from) {
  node_options options;
  options.cluster = "caucus-bench";
  options.tls_cert = from.tls_cert;
  options.tls_key = from.tls_key;
  options.tls_ca = from.tls_ca;
  options.insecure = from.tls_cert.empty(); // The systems beside it don't encrypt either.
  options.balance = false; // Clients run on the leader's node, so the leader must stay there.
  if (!from.compresses)
    options.compress_bytes_min = 0;
  for (const auto& [name, text] : from.node)
    require(set_option(options, name, text));
  return options;
}

} // namespace caucus::bench
