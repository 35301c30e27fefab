// Writes and reads etcd's snapshots. tests/e2e/etcd_snapshot_test.py does that with etcd itself.

#include "apps/kv/etcd_snapshot/bolt_reader.hpp"
#include "apps/kv/etcd_snapshot/etcd_schema.hpp"
#include "tests/support/etcd_snapshot_samples.hpp"

#include <doctest/doctest.h>
#include <etcd.pb.h>

using namespace kv;

namespace {

using bucket_entries = std::vector<std::pair<std::string, std::string>>;

constexpr uint32_t tiny_page_bytes = 128;

caucus::result<snapshot_content> import_with_hash(std::string_view bytes) {
  const auto file = samples::file_with(bytes);
  if (auto checked = check_snapshot_hash(*file, digest_of_snapshot(*file).value()); !checked)
    return checked.reason();
  return read_snapshot(*file);
}

/// Returns why the database is refused.
std::string flaw_of_database(std::string_view bytes) {
  const auto imported = read_snapshot(*samples::file_with(bytes));
  return imported ? "none" : imported.reason().what;
}

/// A database with these entries, in which all other buckets are empty.
std::string database_with(std::map<std::string_view, bucket_entries> entries) {
  std::vector<bolt::bucket_source> buckets;
  for (const auto name : {schema::key_bucket, schema::lease_bucket, schema::meta_bucket,
                          schema::auth_bucket, schema::user_bucket, schema::role_bucket})
    buckets.push_back(bolt::bucket_of(name, entries[name]));
  bolt::writer database{std::move(buckets), tiny_page_bytes};
  std::string bytes;
  while (bytes.size() < database.file_bytes())
    bytes += database.next();
  return bytes;
}

bucket_entries::value_type stored_put(int64_t revision, const std::string& key, int64_t lease = 0) {
  wire::KeyValue entry;
  entry.set_key(key);
  entry.set_value(std::to_string(revision));
  entry.set_create_revision(revision);
  entry.set_mod_revision(revision);
  entry.set_version(1);
  entry.set_lease(lease);
  return {schema::revision_key(revision), entry.SerializeAsString()};
}

bucket_entries::value_type stored_deletion(int64_t revision, const std::string& key) {
  wire::KeyValue entry;
  entry.set_key(key);
  return {schema::revision_key(revision) + 't', entry.SerializeAsString()};
}

store import_database(const bucket_entries& changes, const bucket_entries& marks,
                      int64_t bump = 0) {
  const auto bytes = database_with({{"key", changes}, {"meta", marks}});
  auto imported = read_snapshot(*samples::file_with(bytes), bump);
  REQUIRE_MESSAGE(imported, imported.reason().what);
  return imported->content;
}

std::string keys_at_revision(const store& content, int64_t revision) {
  const auto answer = content.range({.key = "a", .range_end = "z", .revision = revision});
  std::string text = answer.error == store_error::compacted ? "compacted" : "";
  for (const auto& entry : answer.records)
    text += entry->key + entry->value + " ";
  return text;
}

/// A database whose bucket `key` has several levels, for tests that damage it.
struct damaged_database {
  damaged_database() {
    bucket_entries changes;
    for (int64_t revision = 2; revision < 400; ++revision)
      changes.push_back(stored_put(revision, "a"));
    bytes = database_with({{"key", changes}});
    while (bolt::load<bolt::page_header>(bytes, branch).type != bolt::branch_page)
      branch += tiny_page_bytes * (1 + bolt::load<bolt::page_header>(bytes, branch).further_pages);
  }

  template <class T>
  [[nodiscard]] std::string flaw_with(size_t offset, T value) const {
    return flaw_of_database(std::string{bytes}.replace(offset, sizeof value, bolt::view_of(value)));
  }

  std::string bytes;
  size_t leaf = size_t{3} * tiny_page_bytes; ///< The offsets of the first leaf and branch.
  size_t branch = leaf;
};

bool mentions(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

} // namespace

TEST_SUITE("kv/etcd_snapshot") {
  TEST_CASE("a random store is the same after an export and an import") {
    for (uint64_t seed = 0; seed < 150; ++seed) {
      CAPTURE(seed);
      const auto original = samples::random_state(seed, seed * seed / 25, 40'000);
      const auto page_bytes = seed % 2 == 0 ? bolt::usual_page_bytes : 512;
      const auto bytes = samples::export_all(original, page_bytes);
      REQUIRE(bytes.size() % 512 == 32);
      const auto imported = import_with_hash(bytes);
      REQUIRE_MESSAGE(imported, imported.reason().what);
      REQUIRE(samples::describe_content(imported->content)
              == samples::describe_content(original.content));
      REQUIRE(imported->access == original.access);
      REQUIRE(samples::export_all(*imported, page_bytes) == bytes);
    }
  }

  TEST_CASE("a snapshot that is cut anywhere, or has any byte changed, is refused") {
    const auto bytes = samples::export_all(samples::random_state(3, 25, 600), 512);
    REQUIRE(import_with_hash(bytes));
    for (size_t offset = 0; offset < bytes.size(); ++offset) {
      CAPTURE(offset);
      const auto cut = import_with_hash(std::string_view{bytes}.substr(0, offset));
      REQUIRE(!cut);
      REQUIRE(mentions(cut.reason().what, "it is truncated"));
      auto changed = bytes;
      changed[offset] = static_cast<char>(changed[offset] ^ (1 << offset % 8));
      const auto flipped = import_with_hash(changed);
      REQUIRE(!flipped);
      REQUIRE(mentions(flipped.reason().what, "it is damaged"));
    }
  }

  TEST_CASE("a damaged tree is refused without the help of the hash") {
    const damaged_database sample;
    REQUIRE(flaw_of_database(sample.bytes) == "none");
    const auto child = sample.branch + sizeof(bolt::page_header) + 8;
    const auto element = sample.leaf + sizeof(bolt::page_header);
    const auto first_key =
      element + bolt::load<bolt::leaf_element>(sample.bytes, element).key_distance;
    CHECK(
      mentions(sample.flaw_with(child, uint64_t{sample.branch / tiny_page_bytes}), "used twice"));
    CHECK(mentions(sample.flaw_with(child + 16, uint64_t{3}), "page 3 is used twice"));
    CHECK(mentions(sample.flaw_with(child, uint64_t{1}), "can't be part of a tree"));
    CHECK(mentions(sample.flaw_with(child, UINT64_MAX), "can't be part of a tree"));
    CHECK(mentions(sample.flaw_with(sample.leaf, uint64_t{4}), "has the header of page 4"));
    CHECK(mentions(sample.flaw_with(sample.leaf + 8, uint16_t{16}), "neither a leaf nor a branch"));
    CHECK(mentions(sample.flaw_with(sample.leaf + 10, uint16_t{65535}), "more elements than fit"));
    CHECK(mentions(sample.flaw_with(sample.leaf + 12, UINT32_MAX), "beyond the last page"));
    CHECK(mentions(sample.flaw_with(element, bolt::bucket_flag), "has the flags 1"));
    CHECK(mentions(sample.flaw_with(element + 12, UINT32_MAX), "lies outside"));
    CHECK(mentions(sample.flaw_with(element + 4, uint32_t{0}), "overlaps"));
    const auto second = bolt::load<bolt::leaf_element>(sample.bytes, element + 16);
    CHECK(mentions(sample.flaw_with(element + 16 + second.key_distance + 7, '\2'), "out of order"));
    CHECK(mentions(sample.flaw_with(first_key, '\x7f'), "impossible revision"));
    CHECK(mentions(sample.flaw_with(first_key + 7, '\1'), "a change at revision 1 isn't valid"));
    CHECK(mentions(sample.flaw_with(sample.bytes.rfind("ease"), 'f'), "has no bucket 'lease'"));
  }

  TEST_CASE("a chain of branches that would overflow the stack is refused") {
    damaged_database sample;
    const auto first = sample.leaf / tiny_page_bytes;
    for (uint64_t page = first; page < first + 100; ++page) {
      const auto node =
        std::string{bolt::view_of(bolt::page_header{page, bolt::branch_page, 1})}.append(
          bolt::view_of(bolt::branch_element{.child_page = page + 1}));
      sample.bytes.replace(page * tiny_page_bytes, node.size(), node);
    }
    CHECK(mentions(flaw_of_database(sample.bytes), "pages deep"));
  }

  TEST_CASE("the newer valid meta page counts") {
    damaged_database sample;
    CHECK(sample.flaw_with(offsetof(bolt::meta, magic), 'x') == "none");
    CHECK(sample.flaw_with(tiny_page_bytes + offsetof(bolt::meta, root), 'x') == "none");
    auto page = bolt::load<bolt::meta>(sample.bytes);
    page.pages = UINT64_MAX;
    page.checksum = bolt::checksum_of(page);
    CHECK(sample.flaw_with(0, page) == "none");
    page.transaction = 2;
    page.checksum = bolt::checksum_of(page);
    CHECK(mentions(sample.flaw_with(0, page), "truncated"));
  }

  TEST_CASE("values that etcd can't have written are refused") {
    CHECK(
      mentions(flaw_of_database(database_with({{"auth", {{"authEnabled", "\2"}}}})), "authent"));
    CHECK(mentions(flaw_of_database(database_with({{"authUsers", {{"a", ""}}}})), "a user"));
    CHECK(mentions(flaw_of_database(database_with({{"authRoles", {{"a", "\xff"}}}})), "a role"));
    CHECK(mentions(flaw_of_database(database_with({{"lease", {{"12345678", ""}}}})), "a lease"));
    CHECK(mentions(flaw_of_database(database_with({{"meta", {{"finishedCompactRev", "1"}}}})),
                   "isn't encoded"));
  }

  TEST_CASE("an unfinished compaction counts, and keeps the newest earlier version of each key") {
    const auto content =
      import_database({stored_put(2, "a"), stored_put(3, "a"), stored_put(4, "b"),
                       stored_deletion(5, "b"), stored_put(6, "c"), stored_put(7, "a")},
                      {{"finishedCompactRev", schema::revision_key(2)},
                       {"scheduledCompactRev", schema::revision_key(6)}});
    CHECK(content.keys().revision() == 7);
    CHECK(keys_at_revision(content, 5) == "compacted");
    CHECK(keys_at_revision(content, 6) == "a3 c6 ");
    CHECK(keys_at_revision(content, 7) == "a7 c6 ");
    CHECK(content.keys().changes().size() == 2);
  }

  TEST_CASE("a deletion at the compacted revision is kept, although its key is gone") {
    const auto content =
      import_database({stored_deletion(5, "a"), stored_deletion(6, "b"), stored_put(7, "a")},
                      {{"finishedCompactRev", schema::revision_key(5)}});
    const auto& deletion = content.keys().changes().find(5)->second.changes.at(0);
    CHECK(deletion.key() == "a");
    CHECK(!deletion.after);
    CHECK(keys_at_revision(content, 5).empty());
    const auto again = import_with_hash(samples::export_all({content, {}}, 512));
    CHECK(samples::describe_content(again.value().content) == samples::describe_content(content));
  }

  TEST_CASE("the revision survives a compaction that has removed its changes") {
    auto content =
      import_database({stored_put(2, "a")}, {{"finishedCompactRev", schema::revision_key(9)}});
    CHECK(content.put({}, {"b"}).revision == 10);
  }

  TEST_CASE("a bumped revision compacts all earlier ones") {
    const auto by_etcd = import_database({stored_put(2, "a"), {schema::revision_key(102), ""}},
                                         {{"scheduledCompactRev", schema::revision_key(102)}});
    const auto by_import = import_database({stored_put(2, "a")}, {}, 100);
    CHECK(samples::describe_content(by_import) == samples::describe_content(by_etcd));
    CHECK(by_import.keys().size() == 1);
    CHECK(keys_at_revision(by_import, 101) == "compacted");
    CHECK(keys_at_revision(by_import, 102) == "a2 ");
    CHECK(!read_snapshot(*samples::file_with(database_with({})), INT64_MAX));
  }

  TEST_CASE("a key whose lease is missing stays, as in etcd") {
    auto content = import_database({stored_put(2, "a", 77)}, {});
    content.expire_leases({.ms = 1'000'000'000, .term = 1});
    CHECK(content.keys().find("a")->lease == 77);
    CHECK(content.leases().size() == 0);
  }
}
