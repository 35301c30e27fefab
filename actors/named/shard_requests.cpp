#include "actors/named/shard_requests.hpp"

#include "actors/replicated/handles/actor_target.hpp"
#include "base/base64.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus {

namespace {

/// The answers of shards, which arrive on any thread.
struct shard_answers {

  std::mutex mutex;
  std::vector<shared_bytes> all;
  size_t arrived = 0;
  size_t bytes = 0;
  bool has_failed = false;

  /// Returns the result, once.
  std::optional<reply<std::vector<shared_bytes>>> add(size_t position, const outcome& x) {
    const std::lock_guard guard{mutex};
    if (has_failed)
      return std::nullopt;
    bytes += x.reply.size();
    has_failed = x.kind != outcome_kind::committed || bytes > answers_bytes_max;
    if (bytes > answers_bytes_max)
      return refusal{"page_too_large",
                     "the page has more than " + std::to_string(answers_bytes_max)
                       + " bytes; ask for fewer items",
                     413};
    if (has_failed)
      return refusal{std::string{to_string(x.reason)},
                     x.detail.empty() ? std::string{explain(x.reason)} : x.detail,
                     x.reason == errc::proposal_too_large ? uint16_t{413} : uint16_t{503}};
    all[position] = x.reply;
    if (++arrived != all.size())
      return std::nullopt;
    return std::move(all);
  }
};

caf::behavior delayed_runner(caf::event_based_actor* self, std::chrono::milliseconds delay,
                             const std::function<void()>& run) {
  if (delay.count() == 0) {
    run();
    return {};
  }
  self->delayed_send(self, delay, int32_t{});
  return {[self, run](int32_t) {
    run();
    self->quit();
  }};
}

} // namespace

void run_after(caf::actor_system& system, std::chrono::milliseconds delay,
               std::function<void()> run) {
  system.spawn<caf::hidden>(delayed_runner, delay, std::move(run));
}

void find_shards(const kind_ptr& kind, const std::function<void(const refusal&)>& on_failure,
                 const std::function<void(const std::vector<uint32_t>&)>& next) {
  kind->when_ready([kind, on_failure, next](const result<void>& ready) {
    if (!ready)
      return on_failure({std::string{to_string(ready.reason().code)}, ready.reason().what, 503});
    kind->shard_for(0); // Notices a kind that was created again with other shards.
    run_after(kind->system(), {}, [kind, next] { next(kind->hashes_of_shards()); });
  });
}

void gather_answers(const kind_ptr& kind, const std::vector<shard_request>& requests,
                    reply_handler<std::vector<shared_bytes>> done) {
  static const handler_row query_row{.name = "the query"};
  static const handler_row command_row{.name = "the command", .is_command = true};
  if (requests.empty())
    return done({});
  const auto answers = std::make_shared<shard_answers>();
  const auto finish = std::make_shared<const decltype(done)>(std::move(done));
  answers->all.resize(requests.size());
  for (size_t i = 0; i < requests.size(); ++i) {
    const auto& [hash, bytes, type] = requests[i];
    actor_target{kind->shard_for(hash)}.group().submit(
      type == request_type::command ? command_row : query_row, bytes,
      [kind, answers, finish, i](const outcome& x) {
        if (auto all = answers->add(i, x))
          run_after(kind->system(), {}, [finish, all = *std::move(all)] { (*finish)(all); });
      });
  }
}

std::vector<shard_request> to_each_shard(const std::vector<uint32_t>& hashes,
                                         const shared_bytes& request, request_type type) {
  std::vector<shard_request> requests;
  requests.reserve(hashes.size());
  for (const auto hash : hashes)
    requests.push_back({hash, request, type});
  return requests;
}

std::string encode_cursor(std::string bytes) {
  bytes += messaging::encode(records::checksum_of(bytes));
  std::string text;
  append_base64(text, bytes);
  std::erase(text, '=');
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

std::optional<std::string> decode_cursor(std::string_view text) {
  auto bytes = from_base64(text).value_or("");
  bytes.resize(bytes.size() - std::min(bytes.size(), sizeof(uint32_t)));
  return encode_cursor(bytes) == text ? std::optional{bytes} : std::nullopt;
}

refusal invalid_cursor() {
  return {"invalid_cursor", "the cursor is damaged, or comes from another request or search", 400};
}

} // namespace caucus
