#include "actors/replicated/machine/version_adapter.hpp"

#include "actors/call/envelope.hpp"
#include "actors/interfaces/caller.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/modules/versions/commands.hpp"
#include "actors/modules/versions/conversion.hpp"
#include "actors/replicated/machine/handler_kinds.hpp"

namespace caucus {

namespace {

/// No group switches sooner after a node has answered with the old program, because that node has
/// to be restarted first. Afterwards old limits would cost the caller its new fields.
constexpr std::chrono::milliseconds limits_lifetime{100};
/// The client may go to another node between a refusal and the question for the node's versions.
constexpr int attempts_max = 4;

template <class F>
void for_each_request(command_batch& x, const F& visit) {
  for (auto& one : x.commands)
    visit(one.payload);
}

template <class F>
void for_each_request(query_batch& x, const F& visit) {
  for (auto& one : x.payloads)
    visit(one);
}

bool has_reason(const std::vector<outcome>& told, errc reason) {
  return std::ranges::find(told, reason, &outcome::reason) != told.end();
}

/// A node takes no command of a batch that has one that it can't read.
bool may_be_unreadable(const command_batch&, const std::vector<outcome>& told) {
  const auto may_be_executed = [](const outcome& x) {
    return x.kind == outcome_kind::committed || x.kind == outcome_kind::unknown;
  };
  return has_reason(told, errc::invalid_proposal) && std::ranges::none_of(told, may_be_executed);
}

bool may_be_unreadable(const query_batch&, const std::vector<outcome>& told) {
  return has_reason(told, errc::rejected_by_machine);
}

} // namespace

bool version_adapter::is_needed(std::span<const handler_row> rows) {
  return std::ranges::any_of(rows, [](const handler_row& x) {
    return x.versioned_arguments.convert != nullptr || x.versioned_result.convert != nullptr;
  });
}

caf::behavior version_adapter::make_behavior() {
  link_to(group_.address());
  const auto group = [this] { return caf::actor_cast<caf::actor>(group_); };
  return {
    [this](command_batch& x) { return begin(x); },
    [this](query_batch& x) { return begin(x); },
    [this, group](const open_session& x) { delegate(group(), x); },
    [this, group](const close_session& x) { delegate(group(), x); },
    [this, group](handlers_request x) { delegate(group(), x); },
  };
}

template <class Batch>
caf::result<std::vector<outcome>> version_adapter::begin(Batch& batch) {
  const auto age = clock().now() - limits_asked_at_;
  if (age >= limits_lifetime)
    limits_.clear();
  else if (!limits_.empty() && age >= limits_lifetime / 2 && !std::exchange(is_refreshing_, true))
    learn_limits([this] { is_refreshing_ = false; });
  forward(
    std::make_shared<exchange<Batch>>(exchange<Batch>{std::move(batch), make_response_promise()}));
  return caf::delegated<outcomes>{};
}

template <class Batch>
void version_adapter::convert_arguments(Batch& batch) const {
  for_each_request(batch, [&](shared_bytes& request) {
    if (auto older = convert_request(rows_, request.view(), limits_))
      request = *std::move(older);
  });
}

template <class Batch>
void version_adapter::forward(const exchange_ptr<Batch>& x) {
  ++x->attempts;
  convert_arguments(x->batch);
  request(group_, caf::infinite, x->batch)
    .then([this, x](outcomes& told) { on_outcomes(x, std::move(told)); },
          [x](caf::error& why) { x->answer.deliver(std::move(why)); });
}

template <class Batch>
void version_adapter::on_outcomes(const exchange_ptr<Batch>& x, outcomes told) {
  if (x->attempts == attempts_max || !may_be_unreadable(x->batch, told))
    return convert_results(x, std::move(told));
  learn_limits([this, x] { forward(x); });
}

void version_adapter::learn_limits(const std::function<void()>& then) {
  const auto query = encode_own(commands::program_types, std::tuple{});
  const auto asked_at = clock().now(); // Before the request, so that no age is underestimated.
  request(group_, caf::infinite, query_batch{.how = freshness::stale, .payloads = {query}})
    .then(
      [this, then, asked_at](const outcomes& told) {
        const auto known = told.at(0).kind == outcome_kind::committed
                             ? messaging::try_decode<type_versions>(told.front().reply.view())
                             : std::nullopt;
        if (known) {
          limits_asked_at_ = asked_at;
          limits_.clear();
          for (const auto& row : rows_)
            for (const auto& [name, version] : row.versioned_arguments.types)
              if (const auto theirs = known->find(name);
                  theirs != known->end() && theirs->second < version)
                limits_.insert(*theirs);
        }
        then();
      },
      [then](const caf::error&) { then(); });
}

shared_bytes version_adapter::conversion_of(const shared_bytes& request, const outcome& x) const {
  const auto reply = x.reply.view();
  const auto call = x.kind == outcome_kind::committed && !reply.empty() && reply.front() == 0
                      ? call_envelope::parse(request.view())
                      : std::nullopt;
  // Only nodes send keys, and a node with an old program is refused after the switch.
  const auto* row = call && !call->key ? find_row(rows_, call->message) : nullptr;
  if (row == nullptr || row->versioned_result.convert == nullptr)
    return {};
  try { // The application's `inspect`. The caller hears of its exceptions later.
    conversion read;
    if (!row->versioned_result.convert(reply.substr(1), read))
      return {};
  } catch (const std::exception&) {
    return {};
  }
  return encode_own(commands::convert_result,
                    result_conversion{row->id, row->versioned_result.types, std::string{reply}});
}

template <class Batch>
void version_adapter::convert_results(const exchange_ptr<Batch>& x, outcomes told) {
  struct pending_results {
    outcomes all;
    size_t missing = 1;
  };
  const auto pending = std::make_shared<pending_results>(pending_results{std::move(told)});
  const auto count_one = [x, pending] {
    if (--pending->missing == 0)
      x->answer.deliver(std::move(pending->all));
  };
  size_t next = 0;
  for_each_request(x->batch, [&](const shared_bytes& asked) {
    const auto position = next++;
    auto query = position < pending->all.size() ? conversion_of(asked, pending->all[position])
                                                : shared_bytes{};
    if (query.empty())
      return;
    ++pending->missing;
    const auto take = [pending, position, count_one](const outcome& converted) {
      if (converted.kind == outcome_kind::committed)
        pending->all[position].reply = converted.reply;
      else if (converted.reason != errc::rejected_by_machine
               && converted.reason != errc::proposal_too_large)
        pending->all[position] =
          failed_outcome(errc::timeout); // Its session keeps it for the retry.
      count_one();
    };
    request(group_, caf::infinite,
            query_batch{.how = freshness::stale, .payloads = {std::move(query)}})
      .then([take](const outcomes& converted) { take(converted.at(0)); },
            [take](const caf::error&) { take(failed_outcome(errc::timeout)); });
  });
  count_one();
}

} // namespace caucus
