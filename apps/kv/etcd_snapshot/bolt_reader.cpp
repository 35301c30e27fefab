#include "apps/kv/etcd_snapshot/bolt_reader.hpp"

#include <bit>
#include <optional>

namespace kv::bolt {

namespace {

constexpr uint32_t page_bytes_min = 128;
constexpr uint32_t page_bytes_max = uint32_t{1} << 20;
/// Each branch has at least two children, so no real tree is this deep.
constexpr int depth_max = 64;
/// etcd has ten.
constexpr size_t buckets_max = 1000;

std::string name_of_page(uint64_t id) { return "page " + std::to_string(id); }

std::optional<meta> read_meta(caucus::persistence::file& from, uint64_t offset) {
  auto bytes = read_bytes(from, offset, sizeof(meta));
  bytes.resize(sizeof(meta));
  const auto page = load<meta>(bytes);
  return page.magic == magic ? std::optional{page} : std::nullopt;
}

bool is_valid(const meta& page) {
  return page.checksum == checksum_of(page) && page.version == format_version
         && std::has_single_bit(page.page_bytes) && page.page_bytes >= page_bytes_min
         && page.page_bytes <= page_bytes_max;
}

/// A crash can tear one of the two meta pages. bbolt then uses the other one.
meta newest_meta(caucus::persistence::file& from) {
  const auto first = read_meta(from, 0);
  const bool has_first = first && is_valid(*first);
  for (auto offset = page_bytes_min; offset <= page_bytes_max; offset *= 2) {
    if (has_first && offset != first->page_bytes)
      continue;
    const auto second = read_meta(from, offset);
    if (second && is_valid(*second) && second->page_bytes == offset)
      return has_first && first->transaction >= second->transaction ? *first : *second;
  }
  if (!has_first)
    throw_damaged("neither of its two meta pages is valid");
  return *first;
}

/// Checks that the table of elements fits into the node, and returns where it ends.
size_t end_of_elements(std::string_view node, const std::string& place) {
  const auto end = sizeof(page_header) + load<page_header>(node).elements * element_bytes;
  if (end > node.size())
    throw_damaged(place + " has more elements than fit into it");
  return end;
}

} // namespace

void throw_damaged(const std::string& cause) { throw unusable_file{"it is damaged: " + cause}; }

std::string read_bytes(caucus::persistence::file& from, uint64_t offset, size_t count) {
  std::string bytes(count, '\0');
  const auto done = from.read_at(offset, std::as_writable_bytes(std::span{bytes}));
  if (!done)
    throw unusable_file{done.reason().what};
  bytes.resize(*done);
  return bytes;
}

bool has_magic(caucus::persistence::file& from) {
  return read_meta(from, 0) || read_meta(from, usual_page_bytes);
}

reader::reader(caucus::persistence::file& from, uint64_t file_bytes) : file_{from} {
  const auto truncated = "it is truncated: it has " + std::to_string(file_bytes) + " bytes";
  if (file_bytes < sizeof meta_)
    throw unusable_file{truncated};
  meta_ = newest_meta(from);
  if (meta_.pages > file_bytes / meta_.page_bytes)
    throw unusable_file{truncated + ", but its database has " + std::to_string(meta_.pages)
                        + " pages of " + std::to_string(meta_.page_bytes) + " bytes"};
  is_page_used_.resize(meta_.pages);
  const visitor add_bucket = [this](std::string_view name, std::string_view value) {
    if (buckets_.size() == buckets_max)
      throw_damaged("it has more than " + std::to_string(buckets_max) + " buckets");
    buckets_.emplace(name, value);
  };
  traversal walk{add_bucket, bucket_flag};
  visit_page(meta_.root.root_page, 0, walk);
}

void reader::for_each(std::string_view bucket, const visitor& visit) {
  const auto place = "bucket '" + std::string{bucket} + "'";
  const auto found = buckets_.find(bucket);
  if (found == buckets_.end())
    throw unusable_file{"it is damaged, or isn't etcd's database: it has no " + place};
  const std::string_view value = found->second;
  if (value.size() < sizeof(bucket_header))
    throw_damaged("the header of the " + place + " is too short");
  traversal walk{visit, 0};
  if (const auto root = load<bucket_header>(value).root_page; root != 0)
    return visit_page(root, 0, walk);
  const auto node = value.substr(sizeof(bucket_header));
  if (node.size() < sizeof(page_header) || load<page_header>(node).type != leaf_page)
    throw_damaged("the " + place + " has neither a root page nor a leaf of its own");
  visit_leaf(node, "the " + place, walk);
}

std::string reader::read_node(uint64_t id) {
  if (id < 2 || id >= meta_.pages)
    throw_damaged("it refers to " + name_of_page(id) + ", which can't be part of a tree");
  const auto read_pages = [this](uint64_t first, uint64_t count) {
    auto bytes = read_bytes(file_, first * meta_.page_bytes, count * meta_.page_bytes);
    if (bytes.size() != count * meta_.page_bytes)
      throw unusable_file{"it has become shorter while it was read"};
    return bytes;
  };
  auto node = read_pages(id, 1);
  const auto header = load<page_header>(node);
  if (header.id != id)
    throw_damaged(name_of_page(id) + " has the header of " + name_of_page(header.id));
  if (header.further_pages >= meta_.pages - id)
    throw_damaged(name_of_page(id) + " goes on beyond the last page");
  for (auto page = id; page <= id + header.further_pages; ++page) {
    if (is_page_used_[page])
      throw_damaged(name_of_page(page) + " is used twice");
    is_page_used_[page] = true;
  }
  if (header.further_pages > 0)
    node += read_pages(id + 1, header.further_pages);
  return node;
}

void reader::visit_page(uint64_t id, int depth, traversal& walk) {
  if (depth == depth_max)
    throw_damaged("a tree is more than " + std::to_string(depth_max) + " pages deep");
  const auto node = read_node(id);
  const auto header = load<page_header>(node);
  if (header.type == leaf_page)
    visit_leaf(node, name_of_page(id), walk);
  else if (header.type == branch_page && header.elements > 0)
    visit_branch(node, depth, walk);
  else
    throw_damaged(name_of_page(id) + " is neither a leaf nor a branch with children");
}

/// A branch's keys only speed up searches. The order is checked in the leaves.
void reader::visit_branch(std::string_view node, int depth, traversal& walk) {
  const auto end = end_of_elements(node, name_of_page(load<page_header>(node).id));
  for (auto offset = sizeof(page_header); offset < end; offset += element_bytes)
    visit_page(load<branch_element>(node, offset).child_page, depth + 1, walk);
}

void reader::visit_leaf(std::string_view node, const std::string& place, traversal& walk) {
  const auto end = end_of_elements(node, place);
  // Entries must not overlap, or a small file could unfold into a huge store.
  uint64_t first_unused = end;
  for (auto offset = sizeof(page_header); offset < end; offset += element_bytes) {
    const auto element = load<leaf_element>(node, offset);
    const auto key_offset = uint64_t{offset} + element.key_distance;
    const auto value_offset = key_offset + element.key_bytes;
    if (key_offset < first_unused || value_offset + element.value_bytes > node.size())
      throw_damaged("an entry of " + place + " lies outside of it, or overlaps another one");
    first_unused = value_offset + element.value_bytes;
    if (element.flags != walk.element_flags)
      throw_damaged("an entry of " + place + " has the flags " + std::to_string(element.flags));
    const auto key = node.substr(key_offset, element.key_bytes);
    if (key <= walk.last_key) // This also refuses an empty key.
      throw_damaged("the keys of " + place + " are out of order");
    walk.last_key = key;
    walk.visit(key, node.substr(value_offset, element.value_bytes));
  }
}

} // namespace kv::bolt
