#include "apps/kv/etcd_snapshot/read_snapshot.hpp"

#include "apps/kv/etcd_snapshot/bolt_reader.hpp"
#include "apps/kv/etcd_snapshot/etcd_schema.hpp"
#include "apps/kv/etcd_snapshot/sha256.hpp"
#include "apps/kv/store/unknown_time.hpp"

#include <database.pb.h>
#include <etcd.pb.h>

#include <algorithm>
#include <climits>
#include <set>

namespace kv {

namespace {

/// The limit for revisions and versions, which leaves them room to grow without an overflow.
constexpr int64_t imported_number_max = int64_t{1} << 62;
/// The size of a database is a multiple of this. So the size of a file shows whether a hash
/// follows.
constexpr uint64_t database_block_bytes = 512;

uint64_t size_of_snapshot(caucus::persistence::file& from) {
  const auto size = from.size();
  if (!size)
    throw bolt::unusable_file{size.reason().what};
  return *size;
}

template <class Function>
auto catch_unusable_file(const Function& run) -> caucus::result<decltype(run())> {
  try {
    if constexpr (std::is_void_v<decltype(run())>) {
      run();
      return {};
    } else {
      return run();
    }
  } catch (const bolt::unusable_file& problem) {
    return caucus::error{caucus::errc::malformed, problem.what()};
  }
}

bool parse_stored(std::string_view bytes, google::protobuf::MessageLite& into) {
  return bytes.size() <= INT_MAX
         && into.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

int64_t decode_revision(std::string_view key) {
  if (key.size() != schema::revision_key_bytes
      || key[schema::number_bytes] != schema::revision_separator)
    bolt::throw_damaged("a revision isn't encoded as one");
  const auto revision = schema::decode_number(key);
  if (revision > imported_number_max)
    bolt::throw_damaged("it has the impossible revision " + std::to_string(revision));
  return static_cast<int64_t>(revision);
}

/// etcd finishes a scheduled compaction when it starts, so that one counts as well.
int64_t read_compacted_revision(bolt::reader& database) {
  int64_t compacted = 0;
  database.for_each(schema::meta_bucket, [&](std::string_view key, std::string_view value) {
    if (key == schema::scheduled_compaction || key == schema::finished_compaction)
      compacted = std::max(compacted, decode_revision(value));
  });
  return compacted;
}

/// Replays the changes in the bucket `key`, which are in the order of their revisions.
class change_replay {
public:
  /// Changes before `history_from` only count for the current keys.
  explicit change_replay(int64_t history_from) : history_from_{history_from} {}

  void add(std::string_view key, std::string_view value) {
    const bool is_deletion =
      key.size() == schema::revision_key_bytes + 1 && key.back() == schema::tombstone_mark;
    key.remove_suffix(is_deletion ? 1 : 0);
    const auto revision = decode_revision(key);
    if (revision == 0 || !parse_stored(value, entry_))
      refuse(revision);
    revision_ = revision;
    if (entry_.key().empty()) // This is how `--bump-revision` marks a revision.
      return;
    record_ptr before;
    auto next = current_.lower_bound(entry_.key());
    if (next != current_.end() && (*next)->key == entry_.key()) {
      before = *next;
      next = current_.erase(next);
    }
    if (!is_deletion)
      current_.insert(next, make_entry_record());
    // A compaction has removed what a deletion at its own revision deleted. The history needs a
    // record there, which no read can reach.
    else if (!before && revision == history_from_)
      before = make_record({.key = entry_.key()});
    if (revision >= history_from_ && (before || !is_deletion))
      newest_revision().changes.push_back({before ? std::string{} : entry_.key(), before});
  }

  stored_keys finish(int64_t compacted, int64_t bump) {
    revision_ = std::max(revision_, compacted);
    if (bump < 0 || bump > imported_number_max - revision_)
      throw bolt::unusable_file{"its revision " + std::to_string(revision_) + " can't be raised by "
                                + std::to_string(bump)};
    revision_ += bump;
    if (revision_ > 1) // The key space expects its newest revision in the history.
      newest_revision();
    return {{current_.begin(), current_.end()},
            std::move(history_),
            revision_,
            bump > 0 ? revision_ : compacted};
  }

private:
  struct by_key {
    using is_transparent = void;
    bool operator()(const record_ptr& a, const record_ptr& b) const { return a->key < b->key; }
    bool operator()(const record_ptr& a, const std::string& b) const { return a->key < b; }
  };

  [[noreturn]] static void refuse(int64_t revision) {
    bolt::throw_damaged("a change at revision " + std::to_string(revision) + " isn't valid");
  }

  [[nodiscard]] record_ptr make_entry_record() const {
    if (entry_.mod_revision() != revision_ || entry_.create_revision() < 1
        || entry_.create_revision() > revision_ || entry_.version() < 1
        || entry_.version() > imported_number_max)
      refuse(revision_);
    return make_record({entry_.key(), entry_.value(), entry_.create_revision(), revision_,
                        entry_.version(), entry_.lease()});
  }

  stored_revision& newest_revision() {
    if (history_.empty() || history_.back().revision != revision_)
      history_.push_back({revision_, first_skip_ms, {}});
    return history_.back();
  }

  int64_t history_from_;
  int64_t revision_ = 1;
  std::set<record_ptr, by_key> current_;
  std::vector<stored_revision> history_;
  wire::KeyValue entry_; ///< Keeps its memory from one change to the next.
};

stored_keys read_stored_keys(bolt::reader& database, int64_t bump) {
  const auto compacted = read_compacted_revision(database);
  change_replay replay{bump > 0 ? INT64_MAX : compacted};
  database.for_each(schema::key_bucket,
                    [&](std::string_view key, std::string_view value) { replay.add(key, value); });
  return replay.finish(compacted, bump);
}

stored_leases read_stored_leases(bolt::reader& database) {
  lease_table leases;
  database.for_each(schema::lease_bucket, [&](std::string_view key, std::string_view value) {
    wire::StoredLease entry;
    if (!parse_stored(value, entry) || entry.id() == 0
        || key != schema::encode_number(static_cast<uint64_t>(entry.id()))
        || leases.grant(entry.id(), entry.ttl()) != store_error::none)
      bolt::throw_damaged("a lease isn't valid");
  });
  return leases.to_stored();
}

user_account decode_user(std::string_view name, std::string_view value) {
  wire::StoredUser user;
  if (!parse_stored(value, user) || user.name() != name)
    bolt::throw_damaged("a user isn't valid");
  const std::set<std::string> roles{user.roles().begin(), user.roles().end()};
  const bool has_no_password = user.options().no_password();
  return {has_no_password ? std::string{} : user.password_hash(),
          {roles.begin(), roles.end()},
          has_no_password};
}

std::vector<permission> decode_role(std::string_view name, std::string_view value) {
  wire::StoredRole role;
  if (!parse_stored(value, role) || role.name() != name)
    bolt::throw_damaged("a role isn't valid");
  std::vector<permission> permissions;
  for (const auto& granted : role.permissions()) {
    if (granted.type() < 0 || granted.type() > static_cast<int>(access_mode::read_write))
      bolt::throw_damaged("a permission has the unknown type " + std::to_string(granted.type()));
    permissions.push_back(
      {static_cast<access_mode>(granted.type()), granted.key(), granted.range_end()});
  }
  std::stable_sort(permissions.begin(), permissions.end(),
                   [](const permission& a, const permission& b) { return a.key < b.key; });
  return permissions;
}

access_rules read_access_rules(bolt::reader& database) {
  access_rules rules;
  database.for_each(schema::auth_bucket, [&](std::string_view key, std::string_view value) {
    const auto number = schema::decode_number(value);
    if (key == schema::auth_enabled && value.size() == 1 && number <= 1)
      rules.is_enabled = number == 1;
    else if (key == schema::auth_revision && value.size() == schema::number_bytes
             && number <= imported_number_max)
      rules.revision = std::max<uint64_t>(number, 1);
    else // Ignoring it might turn authentication off.
      bolt::throw_damaged("a setting of its authentication isn't valid");
  });
  database.for_each(schema::user_bucket, [&](std::string_view name, std::string_view value) {
    rules.users.emplace(name, decode_user(name, value));
  });
  database.for_each(schema::role_bucket, [&](std::string_view name, std::string_view value) {
    rules.roles.emplace(name, decode_role(name, value));
  });
  return rules;
}

} // namespace

bool is_etcd_snapshot(caucus::persistence::file& from) {
  // A backup's keys and values may have any bytes at the place of the second meta page.
  const auto found = catch_unusable_file(
    [&] { return bolt::read_bytes(from, 0, 8) != "CaucusSN" && bolt::has_magic(from); });
  return found && *found;
}

caucus::result<std::string> digest_of_snapshot(caucus::persistence::file& from) {
  return catch_unusable_file([&] {
    constexpr uint64_t piece_bytes = uint64_t{256} << 10;
    auto size = size_of_snapshot(from);
    if (size % database_block_bytes == sha256::digest_bytes)
      size -= sha256::digest_bytes;
    sha256 hash;
    for (uint64_t offset = 0; offset < size; offset += piece_bytes)
      hash.add(bolt::read_bytes(from, offset, std::min(piece_bytes, size - offset)));
    return hash.finish();
  });
}

caucus::result<void> check_snapshot_hash(caucus::persistence::file& from, std::string_view digest) {
  return catch_unusable_file([&] {
    const auto size = size_of_snapshot(from);
    const auto rest = size % database_block_bytes;
    if (rest == sha256::digest_bytes && bolt::read_bytes(from, size - rest, rest) == digest)
      return;
    const bolt::reader database{from, size}; // It may know the cause better.
    if (rest == sha256::digest_bytes)
      bolt::throw_damaged("its SHA-256 doesn't match its content");
    if (rest != 0)
      throw bolt::unusable_file{
        "it is truncated or has extra bytes: it doesn't end with a SHA-256"};
    throw bolt::unusable_file{
      "it has no SHA-256 at its end. Either it is truncated, or it is a copy of member/snap/db, "
      "which may lack etcd's last writes. Make a snapshot with 'etcdctl snapshot save', or accept "
      "that risk with --skip-hash-check"};
  });
}

caucus::result<snapshot_content> read_snapshot(caucus::persistence::file& from,
                                               int64_t bump_revision) {
  return catch_unusable_file([&] {
    bolt::reader database{from, size_of_snapshot(from)};
    stored_store stored{read_stored_keys(database, bump_revision), read_stored_leases(database)};
    return snapshot_content{store{std::move(stored)}, read_access_rules(database)};
  });
}

} // namespace kv
