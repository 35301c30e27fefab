#pragma once

#include "apps/kv/store_options.hpp"

#include <CLI/CLI.hpp>

namespace kv {

/// Declares the options of `serve` that have the names and meanings of etcd's flags.
void describe_etcd_named_options(CLI::App& serve);

/// Declares the options that `restore` has in addition to those of `serve`.
void describe_import_options(CLI::App& restore);

/// Applies both kinds of options, after `app` has parsed them. A certificate encrypts the listeners
/// that `options` has so far. Throws `std::invalid_argument`.
void apply_etcd_named_options(const CLI::App& app, store_options& options);

} // namespace kv
