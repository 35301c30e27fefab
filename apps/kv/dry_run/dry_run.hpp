#pragma once

#include "apps/kv/etcd_flags/given_flags.hpp"

namespace kv {

/// Prints what a move from etcd with these flags would refuse or change. It writes no file and
/// opens no port, so etcd may still be running. Returns the exit status, which is 1 if anything is
/// refused.
int run_dry_run(etcd_flags::given_flags flags);

} // namespace kv
