#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/data/formats.hpp"
#include "actors/named/kind_client.hpp"

namespace caucus {

// Sends the requests of actors/data/formats.hpp to a kind's shards. A refusal with the status 503
// invites a retry.

using kind_ptr = std::shared_ptr<kind_client>;
template <class T>
using reply_handler = std::function<void(const reply<T>&)>;

/// Of all shards' answers for one request.
inline constexpr size_t answers_bytes_max = size_t{64} << 20;

enum class request_type { query, command };

struct shard_request {
  uint32_t hash = 0; ///< Of any name in the shard.
  shared_bytes bytes{};
  request_type type = request_type::query;
};

/// Runs `next` with one hash of each shard, as soon as they are known.
void find_shards(const kind_ptr& kind, const std::function<void(const refusal&)>& on_failure,
                 const std::function<void(const std::vector<uint32_t>&)>& next);
/// Runs a function on a thread of the actor system, so that it delays neither a replica nor a
/// server.
void run_after(caf::actor_system& system, std::chrono::milliseconds delay,
               std::function<void()> run);
/// `done` gets all answers in the order of the requests, or the first failure.
void gather_answers(const kind_ptr& kind, const std::vector<shard_request>& requests,
                    reply_handler<std::vector<shared_bytes>> done);

/// The same with decoded answers.
template <class Answer, class Next>
void ask_shards(const kind_ptr& kind, const std::vector<shard_request>& requests,
                const std::function<void(const refusal&)>& on_failure, Next next) {
  gather_answers(kind, requests, [on_failure, next = std::move(next)](const auto& gathered) {
    if (const auto* refused = gathered.refused())
      return on_failure(*refused);
    std::vector<Answer> answers(gathered.value().size());
    for (size_t i = 0; i < answers.size(); ++i)
      if (const auto refused = data::decode_reply(gathered.value()[i].view(), answers[i]))
        return on_failure(*refused);
    next(std::move(answers));
  });
}

std::vector<shard_request> to_each_shard(const std::vector<uint32_t>& hashes,
                                         const shared_bytes& request, request_type type);

// A cursor has a checksum, and needs no escaping in a URL.
std::string encode_cursor(std::string bytes);
std::optional<std::string> decode_cursor(std::string_view text);
refusal invalid_cursor();

template <class T>
std::optional<T> read_cursor(std::string_view text) {
  const auto bytes = decode_cursor(text);
  return bytes ? messaging::try_decode<T>(*bytes) : std::nullopt;
}

} // namespace caucus
