#pragma once

#include "actors/clients/client_codec.hpp"
#include "base/rng.hpp"
#include "transport/wire_format.hpp"

#include <vector>

namespace caucus::testing {

using body_bytes = std::vector<std::byte>;

inline body_bytes body_of(const transport::frame& x) {
  const auto body = x.bytes().subspan(transport::frame_header_bytes);
  return {body.begin(), body.end()};
}

/// What a client would send for it; empty: nothing of this version.
inline body_bytes body_of(const client_request& x) {
  return std::visit(
    [&](const auto& what) {
      if constexpr (std::is_same_v<std::decay_t<decltype(what)>, unknown_request>)
        return body_bytes{};
      else
        return body_of(encode({x.number, x.group}, what));
    },
    x.content);
}

/// The answer's bodies, one after the other.
inline body_bytes body_of(const client_answer& x, uint64_t body_bytes_max = 8 << 20) {
  return std::visit(
    [&](const auto& what) {
      if constexpr (std::is_same_v<std::decay_t<decltype(what)>, batch_outcomes>) {
        body_bytes all;
        for (const auto& part : encode(x.number, what.outcomes, body_bytes_max)) {
          const auto body = body_of(part);
          all.insert(all.end(), body.begin(), body.end());
        }
        return all;
      } else {
        return body_of(encode(x.number, what));
      }
    },
    x.content);
}

/// Messages that are as random as one seed makes them.
class client_samples {
public:
  explicit client_samples(uint64_t seed) : random_{seed} {}

  client_request request() {
    client_request x{.number = number() % request_numbers_end, .group = text()};
    switch (random_.below(7)) {
      case 0: x.content = handlers_request{}; break;
      case 1: x.content = members_request{}; break;
      case 2: x.content = open_session{number()}; break;
      case 3: x.content = close_session{number()}; break;
      case 4: {
        auto& all = x.content.emplace<command_batch>().commands;
        for (auto left = 1 + random_.below(20); left > 0; --left)
          all.push_back({number(), number(), number(), number(), payload()});
        break;
      }
      case 5: x.content = page_request{number(), text()}; break;
      default: {
        auto& asked = x.content.emplace<query_batch>();
        asked = {static_cast<freshness>(random_.below(3)), number(), number(), {}};
        for (auto left = 1 + random_.below(20); left > 0; --left)
          asked.payloads.push_back(payload());
      }
    }
    return x;
  }
  client_answer answer() {
    client_answer x{.number = number() % request_numbers_end};
    switch (random_.below(7)) {
      case 0: x.content = client_refusal{errc::no_such_group, text()}; break;
      case 1:
        x.content = served_group{
          {{1, UINT32_MAX}, {static_cast<uint32_t>(number())}, number(), {text(), ""}, number()},
          number()};
        break;
      case 2:
        x.content =
          group_members{number(), number(), true,
                        false,    text(),   number(),
                        false,    number(), {{number(), text(), text(), number(), true}, {}}};
        break;
      case 3: x.content = one_outcome(); break;
      case 4: {
        auto& told = x.content.emplace<batch_outcomes>();
        for (auto left = 1 + random_.below(20); left > 0; --left)
          told.outcomes.push_back(one_outcome());
        break;
      }
      case 5: x.content = page_response{number(), payload()}; break;
      default: x.content = replica_ended{text(), errc::machine_failed, text()};
    }
    return x;
  }
  outcome one_outcome() {
    const auto kind = static_cast<outcome_kind>(random_.below(3));
    return {kind,     kind == outcome_kind::committed ? errc::none : errc::timeout,
            number(), number(),
            number(), number(),
            number(), text(),
            payload()};
  }

private:
  /// Of any width.
  uint64_t number() { return random_.next() >> random_.below(64); }
  std::string text() {
    std::string x(random_.below(40), 'a');
    return x;
  }
  shared_bytes payload() {
    return shared_bytes::copy_of(std::string(random_.below(4) == 0 ? 300 : random_.below(20), 'p'));
  }

  rng random_;
};

} // namespace caucus::testing
