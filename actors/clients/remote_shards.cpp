#include "actors/clients/remote_shards.hpp"

#include "actors/messages/error_words.hpp"
#include "actors/messages/shard_names.hpp"
#include "actors/named/shard_count_query.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus {

namespace {

using shard_count_callback = std::function<void(result<uint32_t>)>;

void ask_shard_count(caf::event_based_actor* self, const caf::strong_actor_ptr& nodes,
                     const shard_count_callback& done) {
  self->request(caf::actor_cast<caf::actor>(nodes), caf::infinite, caf::get_atom{})
    .then([done, nodes](uint32_t count) { done(count); },
          [done](const caf::error& why) {
            done(error{is_not_executed(why) ? static_cast<errc>(why.code()) : errc::no_leader,
                       words_of(why)});
          });
}

class remote_shards final : public shard_source {
public:
  remote_shards(caf::actor_system& system, std::string kind, connection to)
    : system_{system}, kind_{std::move(kind)}, to_{std::move(to)} {}

  [[nodiscard]] uint64_t version() const override { return 0; }
  [[nodiscard]] std::vector<uint64_t> incarnations() const override {
    return std::vector<uint64_t>(count_.load());
  }

  void await(std::function<void(result<void>)> done) override {
    auto counter = to_;
    counter.messages = shard_count_rows();
    // `done` owns the client that owns this.
    const shard_count_callback take = [this, done = std::move(done)](const result<uint32_t>& x) {
      if (x && *x <= shards_max)
        count_ = *x;
      done(x ? result<void>{} : x.reason());
    };
    system_.spawn(ask_shard_count, open_connection(system_, shard_prefix(kind_), counter), take);
  }

  caf::strong_actor_ptr open(uint32_t number, uint32_t count, uint64_t /*incarnation*/) override {
    return open_connection(system_, shard_name(kind_, {number, count}), to_);
  }

private:
  caf::actor_system& system_;
  const std::string kind_;
  const connection to_;
  std::atomic<uint32_t> count_{0};
};

} // namespace

std::unique_ptr<shard_source> make_remote_shards(caf::actor_system& system, std::string kind,
                                                 connection to) {
  return std::make_unique<remote_shards>(system, std::move(kind), std::move(to));
}

} // namespace caucus
