#include "base/rng.hpp"
#include "persistence/records/batch_buffer.hpp"
#include "persistence/records/compressed_command.hpp"

#include <doctest/doctest.h>

namespace caucus::persistence {

namespace {

/// Runs of one random byte, each up to `run_max` long.
raft::command command_of_runs(rng& dice, size_t size, size_t run_max) {
  std::string text;
  while (text.size() < size)
    text.append(1 + dice.below(run_max), static_cast<char>(dice.next()));
  text.resize(size);
  return {.payload = shared_bytes::copy_of(text)};
}

raft::command compressed_letters(size_t size) {
  raft::command x{.payload = shared_bytes::copy_of(std::string(size, 'x'))};
  compress(x);
  return x;
}

errc refusal_of_payload(const std::string& payload) {
  const auto expanded = original_payload(
    {.kind = raft::entry_kind::compressed, .payload = shared_bytes::copy_of(payload)});
  return expanded ? errc::none : expanded.reason().code;
}

} // namespace

TEST_SUITE("persistence/compressed_command") {
  TEST_CASE("each command comes back whole, and is compressed only if that saves an eighth") {
    rng dice{1};
    size_t compressed = 0;
    constexpr size_t commands = 600;
    for (size_t i = 0; i < commands; ++i) {
      const size_t size = i < 40 ? i : dice.below(20'000);
      const auto proposed = command_of_runs(dice, size, 1 + dice.below(24));
      auto stored = proposed;
      compress(stored);
      if (stored.kind == raft::entry_kind::compressed) {
        ++compressed;
        REQUIRE(stored.payload.size() <= size - size / 8);
      } else {
        REQUIRE(stored.payload.data() == proposed.payload.data());
      }
      const auto expanded = original_payload(stored);
      REQUIRE(expanded.ok());
      REQUIRE(expanded->view() == proposed.payload.view());
    }
    CHECK(compressed > commands / 4);
    CHECK(compressed < commands - 40);
  }

  TEST_CASE("only commands are compressed, and only up to the size that may be expanded") {
    CHECK(compressed_letters(expanded_bytes_max).kind == raft::entry_kind::compressed);
    CHECK(compressed_letters(expanded_bytes_max + 1).kind == raft::entry_kind::command);
    raft::command other{.kind = raft::entry_kind::internal,
                        .payload = shared_bytes::copy_of(std::string(5000, 'x'))};
    compress(other);
    CHECK(other.kind == raft::entry_kind::internal);
  }

  TEST_CASE("a payload as it was stored once still expands") {
    // LZ4: one literal, a match of 26 at distance 1, five literals.
    constexpr std::string_view stored{"\x01\x20\0\0\0\x1fx\x01\0\x07\x50yyyyy", 16};
    const auto expanded = original_payload(
      {.kind = raft::entry_kind::compressed, .payload = shared_bytes::copy_of(stored)});
    REQUIRE(expanded.ok());
    CHECK(expanded->view() == std::string(27, 'x') + "yyyyy");
  }

  TEST_CASE("a payload that is cut, too long or of another method is refused") {
    const std::string sound{compressed_letters(5000).payload.view()};
    REQUIRE(refusal_of_payload(sound) == errc::none);
    for (size_t size = 0; size < sound.size(); ++size)
      CHECK(refusal_of_payload(sound.substr(0, size)) == errc::malformed);
    CHECK(refusal_of_payload(sound + "x") == errc::malformed);
    CHECK(refusal_of_payload("\x02" + sound.substr(1)) == errc::version_mismatch);
    CHECK(refusal_of_payload("\x01\xff\xff\xff\xff" + sound.substr(5)) == errc::malformed);
  }

  TEST_CASE("a changed byte never yields more than the size that the payload names") {
    rng dice{2};
    auto sound = command_of_runs(dice, 3000, 30);
    compress(sound);
    REQUIRE(sound.kind == raft::entry_kind::compressed);
    for (size_t at = 5; at < sound.payload.size(); ++at) {
      std::string changed{sound.payload.view()};
      changed[at] = static_cast<char>(dice.next());
      const auto expanded =
        original_payload({.kind = sound.kind, .payload = shared_bytes::copy_of(changed)});
      REQUIRE((expanded ? expanded->size() == 3000 : expanded.reason().code == errc::malformed));
    }
  }

  TEST_CASE("a record with a compressed command has a kind that the first release refuses") {
    constexpr size_t kind_offset = batch_header_bytes + 12;
    for (const auto kind : {record_kind::entries, record_kind::moved})
      for (const size_t size : {size_t{3}, size_t{5000}}) {
        const std::vector entries{std::make_shared<const raft::entry>(
          raft::entry{.id = {index_t{1}, term_t{1}}, .body = compressed_letters(size)})};
        batch_buffer buffer;
        buffer.add_entries(group_id{1}, replica_uid{7}, entries, kind);
        const auto batch = buffer.seal({.number = 1}, {});
        CHECK(static_cast<int>(batch[kind_offset])
              == static_cast<int>(kind) + (size > 3 ? 128 : 0));
        const auto header = decode_record_header(batch.subspan(batch_header_bytes));
        REQUIRE(header.has_value());
        CHECK(header->kind == kind);
      }
  }
}

} // namespace caucus::persistence
