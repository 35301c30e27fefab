#include "persistence/database/saved_state.hpp"

#include "base/byte_io.hpp"

namespace caucus::persistence {

namespace {

constexpr uint8_t head_version = 1;

} // namespace

std::string saved_state::encode_head() const {
  std::vector<std::byte> numbers;
  byte_writer{numbers}.numbers(head_version, last.index.value(), last.term.value(), wall_ns,
                               summary.size, summary.bytes, summary.digest, summary.garbage_bytes,
                               large_actors, uint64_t{discarded.size()});
  std::string head{reinterpret_cast<const char*>(numbers.data()), numbers.size()};
  for (const auto& [from, end] : discarded)
    append_record(head, {from, end});
  return head.append(front);
}

result<saved_state> saved_state::decode(saved_table from) {
  const error damaged{errc::malformed, "the head of a table in the database doesn't decode"};
  byte_reader in{std::as_bytes(std::span{from.head})};
  if (in.u8() > head_version)
    return error{errc::version_mismatch,
                 "a newer release has written the database; start the newer build"};
  saved_state x{.last = {index_t{in.u64()}, term_t{in.u64()}},
                .wall_ns = in.i64(),
                .summary = {in.u64(), in.u64(), in.u64(), in.u64()},
                .large_actors = in.u64(),
                .table = std::move(from.table)};
  auto ranges = in.u64();
  if (!in.ok())
    return damaged;
  auto rest = std::string_view{from.head}.substr(from.head.size() - in.remaining());
  for (; ranges > 0; --ranges) {
    const auto range = take_record(rest);
    if (!range || !range->value)
      return damaged;
    x.discarded.emplace(range->key, *range->value);
  }
  x.front = rest;
  return x;
}

result<void> saved_state::write(const byte_sink& into) const {
  if (auto written = into(std::as_bytes(std::span{front})); !written)
    return written;
  const auto frozen = table->freeze();
  const auto scan = [&](key_range keys, const record_visitor& visit) {
    const auto cursor = frozen->make_cursor(keys.end);
    auto moved = cursor->seek(keys.from);
    while (moved && cursor->current() && visit(cursor->current()->key, *cursor->current()->value))
      moved = cursor->advance();
    return moved;
  };
  return write_chunks(scan, discarded, into);
}

result<void> saved_state::verify() const {
  return write([](auto) { return result<void>{}; });
}

} // namespace caucus::persistence
