#include "apps/kv/etcd_snapshot/import.hpp"

#include "apps/kv/etcd_snapshot/conversion.hpp"
#include "apps/kv/etcd_snapshot/import_directory.hpp"
#include "apps/kv/etcd_snapshot/read_snapshot.hpp"
#include "apps/kv/fail.hpp"
#include "base/hex.hpp"
#include "persistence/disk/descriptors.hpp"
#include "persistence/disk/posix_file.hpp"

#include <caucus/backup.hpp>

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <iostream>
#include <sys/file.h>

namespace kv {

namespace {

using import_file = std::unique_ptr<caucus::persistence::file>;

std::string in_data_directory(const store_options& options, std::string_view name) {
  return std::filesystem::path{options.node.data_directory} / name;
}

bool data_directory_has(const store_options& options, std::string_view name) {
  std::error_code ignored; // The node's start reports a directory that can't be read.
  return std::filesystem::exists(in_data_directory(options, name), ignored);
}

caucus::result<void> refuse_etcd_directory(const store_options& options) {
  if (!data_directory_has(options, "member/snap/db") && !data_directory_has(options, "member/wal")
      && !data_directory_has(options, "snap/db"))
    return {};
  if (data_directory_has(options, "events.jsonl")
      || data_directory_has(options, import_source_file))
    return option_error("the data directory " + options.node.data_directory
                        + " holds files of both etcd and caucus-kv. If etcd was started there by "
                          "mistake, move its folder 'member' away");
  return option_error(
    "the data directory " + options.node.data_directory
    + " holds etcd's files, which caucus-kv neither uses nor changes. To import them, run 'etcdctl "
      "snapshot save etcd.snapshot' while etcd is running, then 'caucus-kv restore etcd.snapshot "
      "--offline --data-dir NEW', and start with the directory NEW");
}

/// The content of `import_source_file`.
std::string describe_import_source(std::string_view digest, const import_options& settings) {
  return "sha256=" + caucus::to_hex(digest)
         + " bump-revision=" + std::to_string(settings.bump_revision) + "\n";
}

caucus::result<void> copy_caucus_backup(caucus::persistence::file& from,
                                        const store_options& options) {
  const auto backup = caucus::inspect_backup(options.node.restore_file);
  if (!backup)
    return option_error("it is neither an etcd snapshot nor a sound backup: "
                        + backup.reason().what);
  if (!backup->group_name.empty() && backup->group_name != group_name)
    return option_error("it is a backup of the group '" + backup->group_name
                        + "', not of the store");
  std::string piece(size_t{1} << 20, '\0');
  const auto read = [&](uint64_t offset) -> caucus::result<caucus::shared_bytes> {
    const auto count = from.read_at(offset, std::as_writable_bytes(std::span{piece}));
    if (!count)
      return count.reason();
    return caucus::shared_bytes::copy_of(std::string_view{piece}.substr(0, *count));
  };
  const auto copied =
    caucus::write_backup(in_data_directory(options, prepared_backup_file), true, read);
  return copied ? caucus::result<void>{} : copied.reason();
}

caucus::result<void> write_prepared_backup(caucus::persistence::file& from, import_directory& into,
                                           const store_options& options) {
  const auto digest = digest_of_snapshot(from);
  if (!digest)
    return digest.reason();
  if (auto done = into.set_source(describe_import_source(*digest, options.import)); !done)
    return done;
  if (!is_etcd_snapshot(from))
    return copy_caucus_backup(from, options);
  if (!options.import.skip_hash_check)
    if (auto checked = check_snapshot_hash(from, *digest); !checked)
      return checked;
  return convert_to_backup({from, *digest, options.import.bump_revision}, into.files(),
                           prepared_backup_file);
}

/// Makes sure that the data directory has begun with this file, or is prepared to.
caucus::result<void> import_once(caucus::persistence::file& from, const store_options& options) {
  auto directory = import_directory::open(options.node.data_directory);
  if (!directory)
    return directory.reason();
  const auto has_state = directory->has_node_state();
  if (!has_state)
    return has_state.reason();
  if (!*has_state && !data_directory_has(options, prepared_backup_file))
    return directory->run([&] { return write_prepared_backup(from, *directory, options); });
  const auto digest = digest_of_snapshot(from);
  if (!digest)
    return digest.reason();
  const bool is_same = directory->source() == describe_import_source(*digest, options.import);
  const auto name = "directory " + options.node.data_directory;
  if (*has_state && (!is_same || options.import.is_offline))
    return option_error(name
                        + " isn't empty, it holds a node's data: start without restore to "
                          "continue with that, or restore into an empty directory");
  if (!is_same)
    return option_error(name
                        + " is already prepared from another file, or with another "
                          "--bump-revision: remove it, or restore into an empty directory");
  if (*has_state)
    std::cerr << "caucus-kv: this node has imported " << options.node.restore_file
              << " before, and goes on with its own data; remove restore from its command\n";
  return {};
}

/// Handles `restore`. Clears `node.restore_file` unless the node itself is to restore that.
caucus::result<void> import_named_file(store_options& options) {
  const auto path = options.node.restore_file;
  const bool is_prepared = data_directory_has(options, prepared_backup_file);
  const bool needs_preparing =
    options.import.is_offline || is_prepared || data_directory_has(options, unfinished_import_file);
  std::error_code ignored; // Opening the file reports the problem.
  const auto status = std::filesystem::status(path, ignored);
  if (status.type() == std::filesystem::file_type::not_found && is_prepared
      && !options.import.is_offline) {
    std::cerr << "caucus-kv: " << path << " is gone, so this node uses what it has imported\n";
    options.node.restore_file.clear();
    return {};
  }
  if (!is_regular_file(status))
    return needs_preparing
             ? option_error("cannot import " + path
                            + (is_directory(status) ? ": it is a directory, not a snapshot"
                                                    : ": there is no such file"))
             : caucus::result<void>{};
  const auto file = open_import_file(path);
  if (!file)
    return file.reason();
  const bool is_from_etcd = is_etcd_snapshot(**file);
  if (!is_from_etcd && options.import.bump_revision != 0)
    return option_error("--bump-revision is for etcd's snapshots, and " + path
                        + " is none. The restore of a backup skips revisions by itself");
  if (!is_from_etcd && !needs_preparing)
    return {};
  if (const auto done = import_once(**file, options); !done)
    return caucus::error{done.reason().code, "cannot import " + path + ": " + done.reason().what};
  options.node.restore_file.clear();
  return {};
}

/// Lets the node begin with the backup that an import has left in its directory, if there is one.
caucus::result<void> use_prepared_backup(store_options& options) {
  auto& node = options.node;
  if (!data_directory_has(options, prepared_backup_file)) {
    if (!data_directory_has(options, unfinished_import_file))
      return {};
    return option_error("an import into " + node.data_directory
                        + " hasn't finished: wait for it, or run caucus-kv restore again. To "
                          "begin with an empty store instead, remove the directory");
  }
  if (node.join || !node.join_at.empty() || node.force_new_cluster
      || (options.etcd && options.etcd->joins_existing_cluster))
    return option_error(
      "directory " + node.data_directory
      + " is prepared to begin a new cluster with imported data. Start the node with the list of "
        "all members (--members, or --initial-cluster with --initial-cluster-state new). To join "
        "a running cluster instead, use an empty directory");
  node.restore_file = in_data_directory(options, prepared_backup_file);
  node.require_state = false; // The backup is the state that the operator expects.
  return {};
}

} // namespace

caucus::result<import_file> open_import_file(const std::string& path) {
  const int descriptor =
    caucus::persistence::above_standard(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (descriptor < 0)
    return caucus::persistence::posix_error("cannot open", path, errno);
  import_file file = std::make_unique<caucus::persistence::posix_file>(descriptor, path);
  // A running etcd has an exclusive lock on its database, and overwrites pages at any time.
  if (::flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    return option_error("cannot import " + path
                        + ": another process has locked it. If that is etcd, make a snapshot "
                          "with 'etcdctl snapshot save'");
  return file;
}

caucus::result<void> prepare_import(store_options& options) {
  if (auto usable = refuse_etcd_directory(options); !usable)
    return usable;
  if (options.node.restore_file.empty() && options.import.is_offline)
    return option_error("--offline needs a file to restore");
  if (!options.node.restore_file.empty())
    if (auto imported = import_named_file(options); !imported)
      return imported;
  if (!options.import.is_offline)
    return use_prepared_backup(options);
  std::cout << "prepared " << options.node.data_directory
            << ": the next node that starts there begins a new cluster with this data" << std::endl;
  return {};
}

void finish_import(const store_options& options) {
  std::error_code ignored; // The next start recognizes a backup that it has already loaded.
  // In this order, a crash in between can't make the import look unfinished.
  for (const auto name : {unfinished_import_file, prepared_backup_file})
    std::filesystem::remove(in_data_directory(options, name), ignored);
}

} // namespace kv
