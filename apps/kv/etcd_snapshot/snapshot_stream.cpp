#include "apps/kv/etcd_snapshot/snapshot_stream.hpp"

#include "apps/kv/etcd_snapshot/etcd_schema.hpp"

#include <database.pb.h>
#include <etcd.pb.h>
#include <google/protobuf/io/coded_stream.h>

#include <algorithm>

namespace kv {

namespace {

/// An entry of the bucket `key`.
struct exported_change {
  record_ptr entry; ///< Null for an entry that only marks its revision.
  int64_t revision = 0;
  uint32_t position = 0; ///< Among the changes of the revision.
  bool is_deletion = false;

  [[nodiscard]] std::string key() const {
    auto bytes = schema::revision_key(revision, position);
    if (is_deletion)
      bytes += schema::tombstone_mark;
    return bytes;
  }

  [[nodiscard]] bool has_value() const { return entry && !is_deletion && !entry->value.empty(); }

  [[nodiscard]] wire::KeyValue without_value() const {
    wire::KeyValue message;
    if (entry)
      message.set_key(entry->key);
    if (entry && !is_deletion) {
      message.set_create_revision(entry->created);
      message.set_mod_revision(entry->modified);
      message.set_version(entry->version);
      message.set_lease(entry->lease);
    }
    return message;
  }

  [[nodiscard]] std::string encode() const {
    auto message = without_value();
    if (has_value())
      message.set_value(entry->value);
    return message.SerializeAsString();
  }

  /// Avoids a copy of the value, whose field consists of a tag of one byte, a length and the bytes.
  [[nodiscard]] size_t encoded_bytes() const {
    using google::protobuf::io::CodedOutputStream;
    const auto bytes = without_value().ByteSizeLong();
    return !has_value() ? bytes
                        : bytes + 1 + CodedOutputStream::VarintSize64(entry->value.size())
                            + entry->value.size();
  }
};

/// The records that the keys had before the first revision that isn't compacted.
std::vector<exported_change> changes_before_history(const key_space& keys) {
  std::vector<exported_change> changes;
  const auto add_if_older = [&](const record_ptr& entry) {
    // A record without a revision stands for one that etcd had compacted before an import.
    if (entry && entry->modified > 0 && entry->modified < keys.compacted())
      changes.push_back({entry, entry->modified});
  };
  for (const auto& entry : keys.records_in({}))
    add_if_older(entry);
  const auto& revisions = keys.changes();
  for (auto it = revisions.lower_bound(keys.compacted()); it != revisions.end(); ++it)
    for (const auto& key_change : it->second.changes)
      add_if_older(key_change.before);
  std::sort(changes.begin(), changes.end(), [](const auto& a, const auto& b) {
    return std::tie(a.revision, a.entry->key) < std::tie(b.revision, b.entry->key);
  });
  for (size_t i = 1; i < changes.size(); ++i)
    if (changes[i].revision == changes[i - 1].revision)
      changes[i].position = changes[i - 1].position + 1;
  return changes;
}

bolt::bucket_source export_keys(const key_space& keys) {
  const auto changes = std::make_shared<std::vector<exported_change>>(changes_before_history(keys));
  const auto& revisions = keys.changes();
  for (auto it = revisions.lower_bound(keys.compacted()); it != revisions.end(); ++it) {
    uint32_t position = 0;
    for (const auto& [before, after] : it->second.changes)
      changes->push_back({after ? after : before, it->first, position++, !after});
  }
  // etcd's tools take the revision from the last entry. They write such an empty one themselves.
  if (keys.revision() > (changes->empty() ? 1 : changes->back().revision))
    changes->push_back({{}, keys.revision()});
  return {std::string{schema::key_bucket}, changes->size(),
          [changes](size_t i) { return (*changes)[i].key(); },
          [changes](size_t i) { return (*changes)[i].encode(); },
          [changes](size_t i) { return (*changes)[i].encoded_bytes(); }};
}

bolt::bucket_source export_compaction(const key_space& keys) {
  if (keys.compacted() == 0)
    return bolt::bucket_of(schema::meta_bucket, {});
  const auto revision = schema::revision_key(keys.compacted());
  return bolt::bucket_of(schema::meta_bucket,
                         {{std::string{schema::scheduled_compaction}, revision},
                          {std::string{schema::finished_compaction}, revision}});
}

bolt::bucket_source export_leases(const lease_table& leases) {
  std::vector<std::pair<std::string, std::string>> entries;
  const auto stored = leases.to_stored();
  for (const auto& [id, granted] : stored.leases) {
    wire::StoredLease message;
    message.set_id(id);
    message.set_ttl(granted.ttl_s);
    entries.emplace_back(schema::encode_number(static_cast<uint64_t>(id)),
                         message.SerializeAsString());
  }
  return bolt::bucket_of(schema::lease_bucket, std::move(entries));
}

bolt::bucket_source export_users(const access_rules& access) {
  std::vector<std::pair<std::string, std::string>> entries;
  for (const auto& [name, account] : access.users) {
    wire::StoredUser message;
    message.set_name(name);
    message.set_password_hash(account.password_hash);
    for (const auto& role : account.roles)
      message.add_roles(role);
    // Early releases of etcd 3.4 crash on a user without options, so they are always present.
    message.mutable_options()->set_no_password(account.has_no_password);
    entries.emplace_back(name, message.SerializeAsString());
  }
  return bolt::bucket_of(schema::user_bucket, std::move(entries));
}

bolt::bucket_source export_roles(const access_rules& access) {
  std::vector<std::pair<std::string, std::string>> entries;
  for (const auto& [name, permissions] : access.roles) {
    wire::StoredRole message;
    message.set_name(name);
    for (const auto& granted : permissions) {
      auto& added = *message.add_permissions();
      added.set_type(static_cast<int32_t>(granted.mode));
      added.set_key(granted.key);
      added.set_range_end(granted.range_end);
    }
    entries.emplace_back(name, message.SerializeAsString());
  }
  return bolt::bucket_of(schema::role_bucket, std::move(entries));
}

std::vector<bolt::bucket_source> export_buckets(const store& content, const access_rules& access) {
  std::vector<bolt::bucket_source> buckets{
    export_keys(content.keys()),
    export_compaction(content.keys()),
    export_leases(content.leases()),
    export_users(access),
    export_roles(access),
    bolt::bucket_of(
      schema::auth_bucket,
      {{std::string{schema::auth_enabled}, std::string(1, access.is_enabled ? '\1' : '\0')},
       {std::string{schema::auth_revision}, schema::encode_number(access.revision)}})};
  // A restore writes the new members. Without a cluster version, any release of etcd takes the
  // file.
  for (const auto* name : {"alarm", "cluster", "members", "members_removed"})
    buckets.push_back(bolt::bucket_of(name, {}));
  return buckets;
}

} // namespace

snapshot_stream::snapshot_stream(const store& content, const access_rules& access,
                                 uint32_t page_bytes)
  : database_{export_buckets(content, access), page_bytes},
    remaining_bytes_{database_.file_bytes()} {}

std::string snapshot_stream::next(size_t bytes_max) {
  if (remaining_bytes_ == 0)
    return std::exchange(has_ended_, true) ? std::string{} : hash_.finish();
  const auto wanted = std::min<uint64_t>(bytes_max, remaining_bytes_);
  std::string piece;
  piece.reserve(wanted);
  while (piece.size() < wanted) {
    if (pages_offset_ == pages_.size()) {
      pages_ = database_.next();
      pages_offset_ = 0;
    }
    const auto part = std::string_view{pages_}.substr(pages_offset_, wanted - piece.size());
    piece += part;
    pages_offset_ += part.size();
  }
  remaining_bytes_ -= piece.size();
  hash_.add(piece);
  return piece;
}

} // namespace kv
