#pragma once

// The structures in a file of bbolt, etcd's storage engine. Numbers are in the machine's byte
// order. docs/store/etcd-snapshots.md describes the format.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace kv::bolt {

inline constexpr uint32_t magic = 0xED0CDAED;
inline constexpr uint32_t format_version = 2;
inline constexpr uint32_t usual_page_bytes = 4096;

inline constexpr uint16_t branch_page = 1;
inline constexpr uint16_t leaf_page = 2;
inline constexpr uint16_t meta_page = 4;
inline constexpr uint16_t free_list_page = 16;
/// Marks a leaf's element whose value is a bucket.
inline constexpr uint32_t bucket_flag = 1;

/// Begins a node of a tree. The node's elements follow, and then their keys and values.
struct page_header {
  uint64_t id = 0;
  uint16_t type = 0;
  uint16_t elements = 0;
  uint32_t further_pages = 0;
};

struct branch_element {
  uint32_t key_distance = 0; ///< From the start of this element.
  uint32_t key_bytes = 0;
  uint64_t child_page = 0;
};

struct leaf_element {
  uint32_t flags = 0;
  uint32_t key_distance = 0; ///< From the start of this element. The value follows the key.
  uint32_t key_bytes = 0;
  uint32_t value_bytes = 0;
};

struct bucket_header {
  uint64_t root_page = 0; ///< If 0, the bucket's only leaf follows this header.
  uint64_t sequence = 0;
};

/// The content of pages 0 and 1.
struct meta {
  page_header header{};
  uint32_t magic = 0;
  uint32_t version = 0;
  uint32_t page_bytes = 0;
  uint32_t flags = 0;
  bucket_header root{}; ///< The tree that lists the buckets.
  uint64_t free_list = 0;
  uint64_t pages = 0;
  uint64_t transaction = 0;
  uint64_t checksum = 0;
};

inline constexpr size_t element_bytes = 16;
static_assert(sizeof(branch_element) == element_bytes && sizeof(leaf_element) == element_bytes);
static_assert(sizeof(page_header) == 16 && sizeof(meta) == 80);

template <class T>
std::string_view view_of(const T& structure) {
  return {reinterpret_cast<const char*>(&structure), sizeof structure};
}

/// Precondition: `bytes` has the whole structure at this offset.
template <class T>
T load(std::string_view bytes, size_t offset = 0) {
  T structure{};
  std::memcpy(&structure, bytes.data() + offset, sizeof structure);
  return structure;
}

/// FNV-1a of the fields between the page's header and the checksum.
inline uint64_t checksum_of(const meta& page) {
  uint64_t hash = 0xcbf29ce484222325U;
  for (const char byte :
       view_of(page).substr(0, offsetof(meta, checksum)).substr(sizeof page.header))
    hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3U;
  return hash;
}

} // namespace kv::bolt
