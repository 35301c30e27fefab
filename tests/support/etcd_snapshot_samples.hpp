#pragma once

// Random stores and their etcd snapshots, for the unit tests and the fuzz target.

#include "apps/kv/etcd_snapshot/read_snapshot.hpp"
#include "apps/kv/etcd_snapshot/snapshot_stream.hpp"
#include "base/rng.hpp"
#include "persistence/disk/scratch_directory.hpp"

namespace kv::samples {

inline std::unique_ptr<caucus::persistence::file> file_with(std::string_view bytes) {
  auto file = caucus::persistence::scratch_directory{}.create("snapshot").value();
  if (!bytes.empty())
    static_cast<void>(file->write_at(0, std::as_bytes(std::span{bytes}))); // Memory can't fail.
  return file;
}

inline std::string export_all(const snapshot_content& state, uint32_t page_bytes) {
  snapshot_stream stream{state.content, state.access, page_bytes};
  std::string bytes;
  for (auto piece = stream.next(1000); !piece.empty(); piece = stream.next(1000))
    bytes += piece;
  return bytes;
}

inline access_rules random_access_rules(caucus::rng& random) {
  using kind = enum access_change::kind;
  access_rules rules;
  for (auto count = random.below(3); count > 0; --count) {
    const std::string name = count == 1 ? "root" : "not UTF-8 \xff";
    const bool has_no_password = random.chance(30);
    rules.apply({kind::add_user, name, {}, has_no_password ? "" : "$2b$hash", has_no_password});
    rules.apply({kind::add_role, {}, name});
    rules.apply({kind::grant_role, name, name});
    for (const auto* key : {"b", "a"})
      rules.apply({.kind = kind::grant_permission,
                   .role = name,
                   .permission = {static_cast<access_mode>(random.below(3)), key,
                                  random.chance(50) ? "z" : ""}});
  }
  if (random.chance(50))
    rules.apply({kind::enable});
  return rules;
}

/// Commands are refused now and then, such as a put with a lease that doesn't exist.
inline void run_random_command(store& content, caucus::rng& random, uint64_t keys,
                               uint64_t value_bytes_max) {
  const command_time now{1, 1};
  const auto key = [&] { return "k" + std::to_string(random.below(keys)); };
  const auto lease_id = [&] { return static_cast<int64_t>(random.below(4)) * 7 - 8; };
  const auto put = [&] {
    const auto bytes = random.below(1 + (random.chance(5) ? value_bytes_max : 10));
    return put_request{key(), std::string(bytes, static_cast<char>(random.next())),
                       random.chance(20) ? lease_id() : 0};
  };
  const auto choice = random.below(100);
  if (choice < 45) {
    content.put(now, put());
  } else if (choice < 70) {
    transaction several;
    for (int i = 0; i < 3; ++i)
      several.success.push_back({.kind = operation::kind::put, .put = put()});
    content.run(now, several);
  } else if (choice < 82) {
    const auto first = key();
    content.erase(now, {first, random.chance(30) ? first + "5" : ""});
  } else if (choice < 90) {
    content.grant(now, lease_id(), 10 + static_cast<int64_t>(random.below(1000)));
  } else if (choice < 94) {
    content.revoke(now, lease_id());
  } else if (choice < 97) {
    content.compact(content.keys().revision() - static_cast<int64_t>(random.below(20)));
  } else if (choice < 99) {
    content.prune_history({.revisions_max = 30});
  } else if (random.chance(30)) {
    content.skip_revisions(now);
  }
}

inline snapshot_content random_state(uint64_t seed, uint64_t commands, uint64_t value_bytes_max) {
  caucus::rng random{seed};
  snapshot_content state{{}, random_access_rules(random)};
  for (uint64_t i = 0; i < commands; ++i)
    run_random_command(state.content, random, 3 + commands / 3, value_bytes_max);
  return state;
}

/// Everything that a client can learn about the keys and leases, as text.
inline std::string describe_content(const store& content) {
  const auto& keys = content.keys();
  std::string text =
    "revision " + std::to_string(keys.revision()) + " from " + std::to_string(keys.compacted());
  const auto add = [&](const record_ptr& entry) {
    text += entry ? "\n" + entry->key + "=" + entry->value : "\nnone";
    if (entry)
      for (const auto number : {entry->created, entry->modified, entry->version, entry->lease})
        text += " " + std::to_string(number);
  };
  for (const auto& entry : keys.records_in({}))
    add(entry);
  for (const auto& [revision, made] : keys.changes()) {
    if (revision < keys.compacted())
      continue;
    for (const auto& key_change : made.changes) {
      text += "\nat " + std::to_string(revision);
      add(key_change.before);
      add(key_change.after);
    }
  }
  for (const auto id : content.leases().ids()) {
    const auto ttl_s = content.leases().find(id).value_or(lease{}).ttl_s;
    text += "\nlease " + std::to_string(id) + " for " + std::to_string(ttl_s);
    for (const auto& key : content.leases().keys_of(id))
      text += " " + key;
  }
  return text;
}

} // namespace kv::samples
