#include "actors/clients/remote_shards.hpp"

#include "actors/interfaces/error_words.hpp"
#include "actors/named/shard_count_query.hpp"
#include "actors/shards/shard_names.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus {

namespace {

using shard_count_callback = std::function<void(result<uint32_t>)>;

void request_shard_count(caf::event_based_actor* self, const caf::strong_actor_ptr& nodes,
                         const shard_count_callback& done) {
  self->request(caf::actor_cast<caf::actor>(nodes), caf::infinite, caf::get_atom{})
    .then([done, nodes](uint32_t count) { done(count); },
          [done](const caf::error& failure) {
            done(
              error{is_not_executed(failure) ? static_cast<errc>(failure.code()) : errc::no_leader,
                    words_of(failure)});
          });
}

class remote_shards final : public shard_source {
public:
  remote_shards(caf::actor_system& system, std::string kind, connection target)
    : system_{system}, kind_{std::move(kind)}, target_{std::move(target)} {}

  [[nodiscard]] uint64_t version() const override { return 0; }
  [[nodiscard]] std::vector<uint64_t> incarnations() const override {
    return std::vector<uint64_t>(count_.load());
  }

  void await(std::function<void(result<void>)> done) override {
    auto count_target = target_;
    count_target.messages = shard_count_rows();
    // Capturing `this` is safe: `done` owns the client that owns this object.
    const shard_count_callback on_count = [this,
                                           done = std::move(done)](const result<uint32_t>& count) {
      if (count && *count <= shards_max)
        count_ = *count;
      done(count ? result<void>{} : count.reason());
    };
    system_.spawn(request_shard_count, open_connection(system_, shard_prefix(kind_), count_target),
                  on_count);
  }

  caf::strong_actor_ptr open(uint32_t number, uint32_t count, uint64_t /*incarnation*/) override {
    return open_connection(system_, shard_name(kind_, {number, count}), target_);
  }

private:
  caf::actor_system& system_;
  const std::string kind_;
  const connection target_;
  std::atomic<uint32_t> count_{0};
};

} // namespace

std::unique_ptr<shard_source> make_remote_shards(caf::actor_system& system, std::string kind,
                                                 connection target) {
  return std::make_unique<remote_shards>(system, std::move(kind), std::move(target));
}

} // namespace caucus
