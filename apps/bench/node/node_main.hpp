#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// One node, commanded through stdin, answering on stdout, a line each:
///
///     status                               status ROLE LEADER APPLIED COUNT DIGEST
///     await-voters                         done
///     load CLIENTS PAYLOAD SECONDS PIDS    loaded OPS P50 P99 P999 CPU_US SYNCS RSS ERRORS ACKED
///     put NUMBER                           put NUMBER ok|REASON   (when known; may overtake)
///
/// With `--groups N` it has so many groups, and knows other commands:
///
///     fill COUNT PAYLOAD                   filled                 (COUNT commands in each group)
///     write COUNT PAYLOAD                  done                   (the same with quick retries)
///     load COUNT PAYLOAD                   done                   (at once, while it writes)
///     applied COUNT                        applied COUNT          (once each machine has as many)
///
/// `ready` comes first, `failed TEXT` instead of an answer that can't be given. Ends with stdin.
/// False if the node couldn't start.
bool node_main(const bench_options& options);

} // namespace caucus::bench
