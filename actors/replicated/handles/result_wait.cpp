#include "actors/replicated/handles/result_wait.hpp"

#include "actors/call/envelope.hpp"
#include "actors/call/written_error.hpp"
#include "actors/replicated/handles/actor_target.hpp"
#include "actors/shards/shard_names.hpp"

namespace caucus {

namespace {

/// Keeps the workflow's reply, by which `is_still_unfinished` recognizes this kind of timeout.
outcome timed_out(shared_bytes reply) {
  return {.kind = outcome_kind::unknown,
          .reason = errc::timeout,
          .detail = unfinished().message,
          .reply = std::move(reply)};
}

class result_subscriber final : public subscriber {
public:
  result_subscriber(std::chrono::milliseconds limit, shared_bytes first_reply,
                    outcome_callback done)
    : limit_{limit}, first_reply_{std::move(first_reply)}, done_{std::move(done)} {}

  void on_result(const outcome& x) override {
    if (x.kind != outcome_kind::committed)
      on_end({errc::no_leader, x.detail});
    else if (is_unfinished(x.reply.view()))
      request_next();
    else
      finish(x);
  }
  void on_end(const error& why) override {
    if (why.code == errc::timeout)
      return finish(timed_out(first_reply_));
    finish(
      {.kind = outcome_kind::unknown,
       .reason = errc::timeout,
       .detail = "the workflow has started, but its result can't be awaited here: " + why.what});
  }
  [[nodiscard]] std::chrono::milliseconds time_limit() const override { return limit_; }

private:
  void finish(const outcome& x) {
    cancel();
    if (const auto done = std::exchange(done_, nullptr))
      done(x);
  }

  const std::chrono::milliseconds limit_;
  const shared_bytes first_reply_;
  outcome_callback done_;
};

} // namespace

bool is_still_unfinished(const outcome& x) {
  return x.kind == outcome_kind::unknown && is_unfinished(x.reply.view());
}

outcome_callback awaiting_result(caf::strong_actor_ptr group, const handler_row& row,
                                 const shared_bytes& request, std::chrono::milliseconds time_limit,
                                 outcome_callback done) {
  const auto call = call_envelope::parse(request.view());
  if (!call || !call->actor || call->key)
    return done;
  actor_target target{std::move(group), named_prefix(*call->actor), hash_actor_name(*call->actor)};
  // A query keeps its visitor. The command's own rule has admitted its sender to the result.
  auto query = row.is_command ? target.request(row.awaited_query, {}) : request;
  return [target = std::move(target), query = std::move(query), time_limit,
          done = std::move(done)](const outcome& first) {
    if (first.kind != outcome_kind::committed || !is_unfinished(first.reply.view()))
      done(first);
    else if (time_limit.count() == 0)
      done(timed_out(first.reply));
    else
      target.group().subscribe(std::make_shared<result_subscriber>(time_limit, first.reply, done),
                               query, target.name_hash);
  };
}

} // namespace caucus
