#include "actors/cluster/switchboard.hpp"

#include "caucus/detail/archive.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

namespace {

/// Fits into the smallest frame.
constexpr size_t part_bytes_max = size_t{32} << 10;
constexpr size_t head_bytes = 25;
constexpr uint64_t call_bytes_max = uint64_t{128} << 20;
constexpr size_t waiting_calls_max = 65536;
constexpr std::chrono::milliseconds look_period{20};

/// Replies that would fill the link's queue are asked for again, or are lost if one alone would.
void shorten(result<call_answer>& told, uint64_t bytes_max) {
  auto* all = told ? std::get_if<std::vector<outcome>>(&*told) : nullptr;
  if (all == nullptr)
    return;
  uint64_t left = bytes_max;
  for (auto& x : *all)
    if (x.reply.size() > bytes_max)
      x = refusal(errc::reply_lost, "the reply has " + std::to_string(x.reply.size())
                                      + " bytes, more than frame-bytes-max");
    else if (x.reply.size() > left)
      x = refusal(errc::timeout);
    else
      left -= x.reply.size();
}

template <class Answer>
callback<Answer> as_call_answer(const callback<call_answer>& done) {
  return [done](result<Answer> told) {
    if (told)
      done(call_answer{*std::move(told)});
    else
      done(told.reason());
  };
}

template <class T, class... Ts>
constexpr bool is_any_of = (std::is_same_v<T, Ts> || ...);

} // namespace

void switchboard::place(uint64_t to, call x, int64_t patience_ns, callback<call_answer> done) {
  if (!is_alive(node_, to))
    return done(error{errc::no_leader, node_name(to) + " isn't connected"});
  if (waiting_.size() >= waiting_calls_max)
    return done(
      error{errc::proposal_dropped, "too many requests wait for other nodes; try again later"});
  const auto number = ++last_number_;
  waiting_.emplace(number, waiting_call{to, runner_->now_ns() + patience_ns, std::move(done)});
  arm();
  if (node_id{to} == node_.options.id)
    serve(to, std::move(x),
          [this, number](result<call_answer> told) { finish(number, std::move(told)); });
  else
    send(to, {number, false}, to_bytes(x));
}

void switchboard::send(uint64_t to, part_head head, std::string_view bytes) {
  transport_send batch{calls_group, {}};
  for (head.bytes = bytes.size(); head.offset < head.bytes; head.offset += part_bytes_max) {
    std::string part;
    static_cast<void>(archive_writer{part}(head.number, head.is_answer, head.offset, head.bytes));
    part += bytes.substr(head.offset, part_bytes_max);
    batch.messages.push_back(
      {node_id{to}, raft::forward_proposal{.body = {.kind = raft::entry_kind::internal,
                                                    .payload = shared_bytes::copy_of(part)}}});
  }
  caf::anon_send(node_.sender, std::move(batch));
}

void switchboard::receive(const group_received& x) {
  for (const auto& message : x.messages)
    if (const auto* part = std::get_if<raft::forward_proposal>(&message))
      take_part(x.from.value(), part->body.payload.view());
}

void switchboard::take_part(uint64_t from, std::string_view part) {
  part_head head;
  if (archive_reader{part}(head.number, head.is_answer, head.offset, head.bytes)
      || head.bytes > call_bytes_max)
    return;
  auto& known = incoming_[from];
  if (head.offset == 0)
    known = {head, {}};
  if (head.number != known.head.number || head.is_answer != known.head.is_answer
      || head.offset != known.bytes.size())
    return; // A part was lost, and the caller's patience will end.
  known.bytes += part.substr(head_bytes);
  if (known.bytes.size() < known.head.bytes)
    return;
  const auto bytes = std::move(incoming_.extract(from).mapped().bytes);
  if (head.is_answer)
    return finish(head.number, read_answer(bytes));
  const auto answer = [this, from, number = head.number](result<call_answer> told) {
    shorten(told, node_.options.frame_bytes_max);
    send(from, {number, true}, to_bytes(told));
  };
  if (auto asked = read_call(bytes))
    serve(from, *std::move(asked), answer);
  else
    answer(error{errc::invalid_proposal, asked.reason().what});
}

void switchboard::serve(uint64_t from, call x, const callback<call_answer>& done) {
  if (const auto* asked = std::get_if<survey>(&x.what))
    return on_survey(from, *asked, done);
  const auto replica = host_.find_replica(x.group, x.generation);
  if (!replica.group)
    return done(
      error{errc::no_such_group, "the group isn't open on " + node_name(node_.options.id.value())});
  const auto& front = replica.typed ? replica.typed : replica.group; // That one checks commands.
  std::visit(
    [&]<class T>(T& what) {
      if constexpr (is_any_of<T, command_batch, query_batch>) {
        runner_->ask(front, caf::make_message(std::move(what)),
                     as_call_answer<std::vector<outcome>>(done));
      } else if constexpr (is_any_of<T, handlers_request>) {
        runner_->ask(front, caf::make_message(what), as_call_answer<handler_kinds>(done));
      } else if constexpr (is_any_of<T, members_request>) {
        runner_->ask(replica.group, caf::make_message(what), as_call_answer<group_members>(done));
      } else if constexpr (is_any_of<T, inspection>) {
        // First: later on another entry may be committed in the place of the configuration.
        const auto gauge = node_.board_for(x.generation).find(x.group);
        const auto committed = gauge ? gauge->committed.load() : 0;
        runner_->ask<group_members>(
          replica.group, caf::make_message(members_request{}),
          [done, committed](result<group_members> told) {
            if (told)
              done(call_answer{committed_members{*told, told->configuration <= committed}});
            else
              done(told.reason());
          });
      } else if constexpr (!is_any_of<T, survey>) {
        runner_->ask(replica.group, caf::make_message(std::move(what)),
                     as_call_answer<outcome>(done));
      }
    },
    x.what);
}

void switchboard::finish(uint64_t number, result<call_answer> told) {
  if (const auto asked = waiting_.extract(number))
    asked.mapped().done(std::move(told));
}

void switchboard::soon(std::function<void()> run) {
  due_.push_back(std::move(run));
  arm();
}

void switchboard::arm() {
  if (!std::exchange(is_armed_, true))
    runner_->after(look_period, [this] { look(); });
}

void switchboard::look() {
  is_armed_ = false;
  for (const auto& run : std::exchange(due_, {}))
    run();
  const auto now = runner_->now_ns();
  std::vector<std::pair<uint64_t, error>> over;
  for (const auto& [number, x] : waiting_)
    if (!is_alive(node_, x.to))
      over.emplace_back(number, error{errc::leadership_lost,
                                      "the connection to " + node_name(x.to) + " has ended"});
    else if (x.deadline_ns <= now)
      over.emplace_back(number, error{errc::timeout, node_name(x.to) + " doesn't answer"});
  for (const auto& [number, why] : over)
    finish(number, why);
  if (!waiting_.empty())
    arm();
}

void switchboard::close() {
  waiting_.clear();
  due_.clear();
}

} // namespace caucus::cluster
