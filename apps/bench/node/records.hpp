#pragma once

#include "apps/bench/harness/paced_client.hpp"
#include "caucus/replicated.hpp"

#include <format>

namespace caucus::bench {

/// A replicated actor with a large state: records by their keys.
using records_actor = interface<caf::result<uint64_t>(caf::put_atom, std::string, std::string),
                                caf::result<uint64_t>(caf::update_atom, uint64_t)>;

constexpr size_t record_bytes = 256;

/// The keys come in no order, as names would.
inline std::string key_of_record(uint64_t number) {
  return std::format("{:016x}", rng::mix(number + 1));
}

/// `Map`: what they are in. `put` changes one; `update` adds so many, or removes all: 0.
template <class Map>
auto make_records() {
  return replicated<records_actor, Map>()
    .command([](Map& x, caf::put_atom, std::string key, std::string value) -> uint64_t {
      x[key] = std::move(value);
      return x.size();
    })
    .command([](Map& x, caf::update_atom, uint64_t count) -> uint64_t {
      if (count == 0)
        x.clear();
      for (uint64_t last = x.size() + count, i = x.size(); i < last; ++i) {
        auto key = key_of_record(i);
        std::string value(record_bytes - key.size(), static_cast<char>('a' + i % 26));
        x[key] = std::move(value);
      }
      return x.size();
    });
}

/// Changes records, any of them.
class record_client final : public paced_client {
public:
  record_client(caf::actor_config& cfg, std::shared_ptr<load_run> run, records_actor actor,
                uint64_t records, uint64_t seed)
    : paced_client{cfg, std::move(run), seed}, actor_{std::move(actor)}, records_{records} {}

  const char* name() const override { return "record_client"; }

private:
  void send_command() override {
    request(actor_, caf::infinite, caf::put_atom{}, key_of_record(random().below(records_)),
            std::string(payload_bytes(), 'x'))
      .then([this](uint64_t) { on_answer(); },
            [this](const caf::error& broken) { on_failure(to_string(broken)); });
  }

  records_actor actor_;
  uint64_t records_;
};

} // namespace caucus::bench
