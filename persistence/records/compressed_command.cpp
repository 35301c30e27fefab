#include "persistence/records/compressed_command.hpp"

#include "base/byte_io.hpp"

#include <cstring>
#include <lz4.h>

namespace caucus::persistence {

namespace {

constexpr uint8_t method_lz4 = 1;
constexpr size_t prefix_bytes = 5;

} // namespace

void compress(raft::command& x) {
  const auto size = x.payload.size();
  const auto room = size - size / 8;
  if (x.kind != raft::entry_kind::command || size > expanded_bytes_max || room <= prefix_bytes)
    return;
  const auto scratch = std::make_unique_for_overwrite<char[]>(room);
  // 0 if the block doesn't fit.
  const int block_bytes =
    LZ4_compress_default(x.payload.view().data(), &scratch[prefix_bytes], static_cast<int>(size),
                         static_cast<int>(room - prefix_bytes));
  if (block_bytes <= 0)
    return;
  const auto original_bytes = static_cast<uint32_t>(size);
  scratch[0] = method_lz4;
  std::memcpy(&scratch[1], &original_bytes, sizeof original_bytes);
  x.kind = raft::entry_kind::compressed;
  // A copy, because limits count an entry's memory by its size.
  x.payload = shared_bytes::copy_of(
    std::string_view{scratch.get(), prefix_bytes + static_cast<size_t>(block_bytes)});
}

result<shared_bytes> original_payload(const raft::command& x) {
  if (x.kind != raft::entry_kind::compressed)
    return x.payload;
  byte_reader in{x.payload.span()};
  const auto method = in.u8();
  const size_t size = in.u32();
  if (in.ok() && method != method_lz4)
    return error{errc::version_mismatch,
                 "the command is compressed by the unknown method " + std::to_string(method)};
  if (!in.ok() || size > expanded_bytes_max || x.payload.size() > size)
    return error{errc::malformed, "the compressed command names an impossible size"};
  const auto block = x.payload.view().substr(prefix_bytes);
  const auto expanded = std::make_shared_for_overwrite<char[]>(size);
  if (LZ4_decompress_safe(block.data(), expanded.get(), static_cast<int>(block.size()),
                          static_cast<int>(size))
      != static_cast<int>(size))
    return error{errc::malformed, "the compressed command doesn't expand to its size"};
  return shared_bytes::window(expanded, std::as_bytes(std::span{expanded.get(), size}));
}

} // namespace caucus::persistence
