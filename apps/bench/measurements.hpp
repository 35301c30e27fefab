#pragma once

#include "apps/bench/bench_options.hpp"

// The commands of `caucus-bench`, which its help describes. Each prints its results, returns false
// if a target is missed, and throws if the measurement fails.

namespace caucus::bench {

/// Prints one line for each number of clients. False if a point isn't verified.
bool measure_throughput(const bench_options& options);
/// Kills the leader again and again, and compares the median gap with the election timeout.
bool measure_failover(const bench_options& options);
/// Times the restart of a killed node, until each of its groups has applied what was committed.
bool measure_restart(const bench_options& options);
/// Compares a command's p99 with and without a garbage collector that frees `--bytes` of the log.
bool measure_collection(const bench_options& options);
/// The same while a snapshot of `--bytes` is made and sent to a follower.
bool measure_snapshot(const bench_options& options);
/// Compares the same clients with one group and with many, and measures an idle replica's memory.
bool measure_groups(const bench_options& options);
/// Compares large commands with what the disk does for as many plain writers as there are nodes.
bool measure_large(const bench_options& options);

/// Compares a replicated actor with the byte interface and with a plain actor.
bool measure_replicated(const bench_options& options);
/// Compares the ways in which a program without a node sends commands.
bool measure_remote(const bench_options& options);
/// Compares named actors with one replicated actor.
bool measure_actors(const bench_options& options);
/// Compares an actor class with the same actor in the form with atoms.
bool measure_forms(const bench_options& options);
/// Compares outside calls to a prompt service with transfers.
bool measure_calls(const bench_options& options);
/// Measures how time and memory grow with the number of named actors.
bool measure_actor_scale(const bench_options& options);

/// Compares the log's writer with what the disk can do, for one producer and for 1,000.
bool measure_wal(const bench_options& options);
/// Writes a log and opens it from the page cache, in turns with only reading and summing its bytes.
bool measure_recovery(const bench_options& options);

} // namespace caucus::bench
