#include "apps/kv/etcd_snapshot/bolt_writer.hpp"

#include <algorithm>
#include <memory>

namespace kv::bolt {

namespace {

/// The two meta pages come first, and then the list of free pages, which is empty.
constexpr uint64_t free_list_id = 2;
/// Only the last page of a node has unused room, so nodes of several pages make a smaller file.
constexpr uint64_t usual_node_pages = 4;

} // namespace

bucket_source bucket_of(std::string_view name,
                        std::vector<std::pair<std::string, std::string>> entries) {
  std::sort(entries.begin(), entries.end());
  const auto sorted = std::make_shared<const decltype(entries)>(std::move(entries));
  return {std::string{name}, sorted->size(), [sorted](size_t i) { return (*sorted)[i].first; },
          [sorted](size_t i) { return (*sorted)[i].second; }};
}

writer::writer(std::vector<bucket_source> buckets, uint32_t page_bytes)
  : buckets_{std::move(buckets)}, page_bytes_{page_bytes}, pages_{free_list_id + 1} {
  std::vector<std::pair<std::string, std::string>> list;
  list.reserve(buckets_.size());
  for (size_t bucket = 0; bucket < buckets_.size(); ++bucket)
    list.emplace_back(buckets_[bucket].name, plan_bucket(bucket));
  buckets_.push_back(bucket_of("list of buckets", std::move(list)));
  root_page_ = plan_tree(buckets_.size() - 1);
}

std::string writer::plan_bucket(size_t bucket) {
  // As in bbolt, a bucket of up to a quarter of a page has no page of its own.
  const node all{.bucket = bucket, .end = buckets_[bucket].entries};
  uint64_t bytes = sizeof(page_header);
  for (size_t i = 0; i < all.end && bytes <= page_bytes_ / 4; ++i)
    bytes += bytes_of(all, i);
  if (bytes <= page_bytes_ / 4)
    return std::string{view_of(bucket_header{})} + encode(all);
  return std::string{view_of(bucket_header{.root_page = plan_tree(bucket)})};
}

uint64_t writer::plan_tree(size_t bucket) {
  node level{.bucket = bucket, .end = buckets_[bucket].entries};
  do {
    const auto first = nodes_.size();
    plan_level(level);
    level = {.bucket = bucket, .is_leaf = false, .begin = first, .end = nodes_.size()};
  } while (level.end - level.begin > 1);
  return nodes_.back().page;
}

void writer::plan_level(const node& all) {
  // bbolt panics when it changes a branch that has only one child.
  const size_t elements_min = all.is_leaf ? 1 : 2;
  auto next = all;
  do {
    uint64_t bytes = sizeof(page_header);
    for (next.end = next.begin; next.end < all.end; ++next.end) {
      const auto added = bytes_of(all, next.end);
      const bool may_end = std::min(next.end - next.begin, all.end - next.end) >= elements_min;
      if (may_end && bytes + added > usual_node_pages * page_bytes_)
        break;
      bytes += added;
    }
    next.page = pages_;
    next.pages = (bytes + page_bytes_ - 1) / page_bytes_;
    pages_ += next.pages;
    nodes_.push_back(next);
    next.begin = next.end;
  } while (next.begin < all.end);
}

std::string writer::key_of(const node& parent, size_t position) const {
  return parent.is_leaf ? buckets_[parent.bucket].key(position)
                        : key_of(nodes_[position], nodes_[position].begin);
}

uint64_t writer::bytes_of(const node& parent, size_t position) const {
  const auto bytes = element_bytes + key_of(parent, position).size();
  if (!parent.is_leaf)
    return bytes;
  const auto& source = buckets_[parent.bucket];
  return bytes
         + (source.value_bytes ? source.value_bytes(position) : source.value(position).size());
}

std::string writer::encode(const node& planned) const {
  const auto count = planned.end - planned.begin;
  std::string bytes{view_of(page_header{
    planned.page, planned.is_leaf ? leaf_page : branch_page, static_cast<uint16_t>(count),
    static_cast<uint32_t>(std::max<uint64_t>(planned.pages, 1) - 1)})};
  bytes.resize(sizeof(page_header) + count * element_bytes);
  // Small buckets are encoded during the planning, before the list of buckets exists.
  const bool lists_buckets = root_page_ != 0 && planned.bucket == buckets_.size() - 1;
  for (auto position = planned.begin; position < planned.end; ++position) {
    const auto offset = sizeof(page_header) + (position - planned.begin) * element_bytes;
    const auto distance = static_cast<uint32_t>(bytes.size() - offset);
    const auto key = key_of(planned, position);
    const auto key_bytes = static_cast<uint32_t>(key.size());
    bytes += key;
    if (planned.is_leaf) {
      const auto value = buckets_[planned.bucket].value(position);
      const leaf_element element{lists_buckets ? bucket_flag : 0, distance, key_bytes,
                                 static_cast<uint32_t>(value.size())};
      std::memcpy(&bytes[offset], &element, element_bytes);
      bytes += value;
    } else {
      const branch_element element{distance, key_bytes, nodes_[position].page};
      std::memcpy(&bytes[offset], &element, element_bytes);
    }
  }
  return bytes;
}

std::string writer::encode_first_pages() const {
  std::string bytes;
  for (uint64_t id = 0; id < free_list_id; ++id) {
    meta page{.header = {.id = id, .type = meta_page},
              .magic = magic,
              .version = format_version,
              .page_bytes = page_bytes_,
              .root = {.root_page = root_page_},
              .free_list = free_list_id,
              .pages = pages_,
              .transaction = id};
    page.checksum = checksum_of(page);
    bytes.append(view_of(page)).resize((id + 1) * page_bytes_);
  }
  bytes += view_of(page_header{.id = free_list_id, .type = free_list_page});
  bytes.resize((free_list_id + 1) * page_bytes_);
  return bytes;
}

std::string writer::next() {
  if (parts_written_ > nodes_.size())
    return {};
  if (parts_written_++ == 0)
    return encode_first_pages();
  const auto& planned = nodes_[parts_written_ - 2];
  auto bytes = encode(planned);
  bytes.resize(planned.pages * page_bytes_);
  return bytes;
}

} // namespace kv::bolt
