#include "actors/clients/client_codec.hpp"

#include "client_samples.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace caucus::testing {

namespace {

constexpr uint64_t codec_rounds = 2000;

template <class... Bytes>
body_bytes raw(Bytes... bytes) {
  return {static_cast<std::byte>(bytes)...};
}

result<client_request> decode(const client_request&, std::span<const std::byte> body) {
  return decode_client_request(body);
}
result<client_answer> decode(const client_answer&, std::span<const std::byte> body) {
  return decode_client_answer(body);
}

/// What is decoded from changed bytes is refused, or is something that could be sent.
template <class T>
bool has_meaning(const T& original, const body_bytes& body) {
  const auto got = decode(original, body);
  if (!got)
    return false;
  const auto said = body_of(*got);
  if (said.empty()) // A request of a newer version.
    return true;
  const auto again = decode(original, said);
  REQUIRE(again.ok());
  CHECK(body_of(*again) == said);
  return true;
}

template <class Draw>
void check_arrival(Draw draw) {
  for (uint64_t seed = 1; seed <= codec_rounds; ++seed) {
    CAPTURE(seed);
    client_samples samples{seed};
    const auto x = draw(samples);
    auto body = body_of(x);
    const auto got = decode(x, body);
    REQUIRE(got.ok());
    CHECK(got->number == x.number);
    CHECK(got->content.index() == x.content.index());
    REQUIRE(body_of(*got) == body);
    for (size_t size = 0; size < std::min<size_t>(body.size(), 50); ++size)
      REQUIRE_FALSE(decode(x, std::span{body}.first(size)).ok());
    REQUIRE_FALSE(decode(x, std::span{body}.first(body.size() - 1)).ok());
    auto longer = body;
    longer.push_back(std::byte{0});
    REQUIRE_FALSE(decode(x, longer).ok());
  }
}

template <class Draw>
void check_flips(Draw draw) {
  rng random{1};
  size_t with_meaning = 0;
  for (uint64_t seed = 1; seed <= codec_rounds; ++seed) {
    client_samples samples{seed};
    const auto x = draw(samples);
    for (int tries = 0; tries < 5; ++tries) {
      auto body = body_of(x);
      for (auto flips = 1 + random.below(3); flips > 0; --flips)
        body[random.below(body.size())] = static_cast<std::byte>(random.next());
      with_meaning += has_meaning(x, body) ? 1 : 0;
    }
  }
  CHECK(with_meaning > 0);
  CHECK(with_meaning < 5 * codec_rounds);
}

} // namespace

TEST_SUITE("actors/clients/client_codec") {

  TEST_CASE("requests and answers of clients arrive as they were sent, and only whole") {
    check_arrival([](client_samples& x) { return x.request(); });
    check_arrival([](client_samples& x) { return x.answer(); });
  }

  TEST_CASE("flipped bytes of a client or node are refused or mean something that could be sent") {
    check_flips([](client_samples& x) { return x.request(); });
    check_flips([](client_samples& x) { return x.answer(); });
  }

  TEST_CASE("what docs/internals/wire-format.md shows of clients is what they send") {
    const command add{.session = 7,
                      .sequence = 3,
                      .lowest_unanswered = 2,
                      .payload = shared_bytes::copy_of("add 1")};
    CHECK(body_of(encode({5, "counter"}, command_batch{{add}}))
          == raw(0x94, 5, 0xa7, 'c', 'o', 'u', 'n', 't', 'e', 'r', 5, 0x91, 0x95, 7, 3, 2, 0, 0xc4,
                 5, 'a', 'd', 'd', ' ', '1'));
    const outcome done{
      .kind = outcome_kind::committed, .index = 42, .term = 5, .reply = shared_bytes::copy_of("1")};
    CHECK(body_of(encode(5, std::vector{done}, 1 << 20).front())
          == raw(0x94, 5, 4, 0xc3, 0x91, 0x99, 0, 0, 42, 5, 0, 0, 0, 0xa0, 0xc4, 1, '1'));
  }

  TEST_CASE("no count in a client's request is believed") {
    const auto with_count = [](auto... count) { return raw(0x94, 1, 0xa1, 'a', 5, count...); };
    CHECK_FALSE(decode_client_request(with_count(0x90)).ok()); // Nobody could answer none.
    CHECK_FALSE(decode_client_request(with_count(0xdd, 0, 0xff, 0xff, 0xff)).ok());
    auto many = with_count(0xdd, 0, 0, 4, 1); // 1,025 commands, all there.
    const auto one = raw(0x95, 0, 0, 0, 0, 0xc4, 0);
    for (int i = 0; i < 1025; ++i)
      many.insert(many.end(), one.begin(), one.end());
    CHECK_FALSE(decode_client_request(many).ok());
    many[9] = std::byte{0};
    many.resize(many.size() - one.size());
    CHECK(decode_client_request(many).ok());
  }

  TEST_CASE("a request that only newer clients know is told from one that doesn't decode") {
    const auto newer = decode_client_request(raw(0x95, 9, 0xa1, 'a', 0xcc, 200, 0xc0, 0xc0));
    REQUIRE(newer.ok());
    CHECK(newer->number == 9);
    CHECK(std::get<unknown_request>(newer->content).tag == 200);
    CHECK_FALSE(decode_client_request(raw(0x92, 9, 0xa1, 'a')).ok());
  }

  TEST_CASE("payloads of clients stay in memory that may be kept") {
    const auto big = shared_bytes::copy_of(std::string(1000, 'x'));
    const auto body = std::make_shared<const body_bytes>(
      body_of(encode({1, "a"}, command_batch{{{.payload = big}, {.payload = big}}})));
    const auto got = decode_client_request(*body, body);
    REQUIRE(got.ok());
    const auto& commands = std::get<command_batch>(got->content).commands;
    CHECK(commands[1].payload.data() == body->data() + (body->size() - 1000));
    const auto copied = decode_client_request(*body);
    CHECK(std::get<command_batch>(copied->content).commands[1].payload == big);
    CHECK(body.use_count() == 3); // Ours, and those of two payloads.
  }

  TEST_CASE("answers that are too long for a frame come in several, or say so") {
    constexpr uint64_t body_bytes_max = 64 << 10;
    std::vector<outcome> told(100, {.kind = outcome_kind::committed,
                                    .reply = shared_bytes::copy_of(std::string(10'000, 'x'))});
    told[50].reply = shared_bytes::copy_of(std::string(body_bytes_max, 'x'));
    std::vector<outcome> heard;
    const auto frames = encode(3, told, body_bytes_max);
    for (const auto& x : frames) {
      const auto body = body_of(x);
      CHECK(body.size() <= body_bytes_max);
      auto part = decode_client_answer(body);
      REQUIRE(part.ok());
      auto& [is_last, outcomes] = std::get<batch_outcomes>(part->content);
      CHECK(is_last == (&x == &frames.back()));
      std::move(outcomes.begin(), outcomes.end(), std::back_inserter(heard));
    }
    REQUIRE(heard.size() == told.size());
    for (size_t i = 0; i < heard.size(); ++i)
      CHECK(heard[i].reason == (i == 50 ? errc::reply_lost : errc::none));
    CHECK(heard[99].reply == told[99].reply);
    CHECK(heard[50].detail.find("frame-bytes-max") != std::string::npos);
  }
}

} // namespace caucus::testing
