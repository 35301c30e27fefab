#include "actors/cluster/catalog_actors/catalog_shards.hpp"

#include "actors/cluster/calls/group_proxy.hpp"
#include "actors/named/shard_count_query.hpp"

namespace caucus::cluster {

namespace {

class catalog_shards final : public shard_source {
public:
  catalog_shards(std::string kind, std::span<const handler_row> messages, handle_factory handles,
                 kind_founder_actor founder)
    : kind_{std::move(kind)},
      messages_{messages},
      handles_{std::move(handles)},
      founder_{std::move(founder)} {}

  [[nodiscard]] uint64_t version() const override { return handles_.copy->version(); }

  [[nodiscard]] std::vector<uint64_t> incarnations() const override {
    const auto count = handles_.copy->shard_count(kind_);
    std::vector<uint64_t> found;
    for (uint32_t number = 0; number < count; ++number) {
      const auto group = handles_.copy->find(shard_name(kind_, {number, count}));
      found.push_back(group ? group->incarnation() : 0);
    }
    return found;
  }

  void await(std::function<void(result<void>)> done) override {
    if (*handles_.is_stopped)
      return done(error{errc::stopping, "the node is stopped"});
    ask_from_outside<uint64_t>(founder_, shards_awaited{kind_},
                               [done = std::move(done)](const result<uint64_t>& x) {
                                 done(x ? result<void>{} : x.reason());
                               });
  }

  caf::strong_actor_ptr open(uint32_t number, uint32_t count, uint64_t incarnation) override {
    return handles_.make_handle(shard_name(kind_, {number, count}), incarnation, messages_);
  }

private:
  const std::string kind_;
  const std::span<const handler_row> messages_;
  const handle_factory handles_;
  const kind_founder_actor founder_;
};

} // namespace

std::unique_ptr<shard_source> make_catalog_shards(std::string kind,
                                                  std::span<const handler_row> messages,
                                                  handle_factory handles,
                                                  kind_founder_actor founder) {
  return std::make_unique<catalog_shards>(std::move(kind), messages, std::move(handles),
                                          std::move(founder));
}

caf::strong_actor_ptr make_shard_counter(caf::actor_system& system, std::string kind,
                                         std::shared_ptr<const catalog_copy> copy) {
  constexpr uint64_t query_bytes_max = 64;
  return group_proxy::make(system, [kind = std::move(kind), copy = std::move(copy)](
                                     const call_request& what, const callback<call_answer>& done) {
    const auto count = copy->shard_count(kind);
    const auto* batch = std::get_if<query_batch>(&what);
    if (count == 0) // Another node may know better.
      return done(
        error{errc::no_leader, "this node knows no named actors of the kind '" + kind
                                 + "' (if nodes offer it, their logs say what it waits for)"});
    if (std::holds_alternative<handlers_request>(what))
      return done(call_answer{handler_kinds{{}, {shard_count_rows().front().id}, query_bytes_max}});
    if (batch == nullptr)
      return done(error{errc::invalid_proposal, "a kind only tells the number of its shards"});
    std::string reply;
    handlers::write_value(reply, count);
    const outcome answer{.kind = outcome_kind::committed, .reply = shared_bytes::copy_of(reply)};
    done(call_answer{std::vector<outcome>(batch->payloads.size(), answer)});
  });
}

} // namespace caucus::cluster
