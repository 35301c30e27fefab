#include "actors/admin/control/steering_desk.hpp"

#include "actors/admin/control/refused_request.hpp"

#include <caf/send.hpp>
#include <nlohmann/json.hpp>

namespace caucus {

namespace {

/// More than the group itself waits: its answer is the better one.
constexpr std::chrono::seconds patience_more{5};
/// Of a large state, at the pace that `snapshot-bytes-per-second` allows.
constexpr std::chrono::minutes snapshot_patience{10};
/// Before a busy group is asked again for a part of a backup.
constexpr std::chrono::milliseconds busy_pause{100};
constexpr auto busy_max = snapshot_patience / busy_pause;

constexpr size_t unsent_bytes_max = size_t{1} << 20;
/// A group keeps only few old snapshots that are still read.
constexpr long backups_max = 4;

nlohmann::json describe(const transfer_leadership&, const outcome& told) {
  return {{"leader", told.leader}, {"term", told.term}};
}
nlohmann::json describe(const step_down&, const outcome& told) { return {{"term", told.term}}; }
nlohmann::json describe(const take_snapshot&, const outcome& told) {
  return {{"index", told.index}, {"size", told.detail}};
}
nlohmann::json describe(const change_members&, const outcome& told) {
  return {{"configuration", told.index}};
}

bool is_done(const outcome& told) { return told.kind == outcome_kind::committed; }

http::response no_backup(const std::string& why) {
  return refused_request(503, {errc::snapshot_failed, "no backup: " + why});
}

std::string reason_of(const outcome& told) {
  return told.detail.empty() ? std::string{explain(told.reason)} : told.detail;
}

http::response head_of(const sent_backup& x) {
  return {.type = "application/octet-stream",
          .headers = {{"Content-Disposition",
                       "attachment; filename*=UTF-8''" + http::to_percent(x.name) + ".backup"},
                      {"X-Content-Type-Options", "nosniff"},
                      {"Cache-Control", "no-store"}}};
}

} // namespace

steering_desk::steering_desk(caf::actor_config& cfg, spelling::run_queue* home,
                             node_context_ptr node)
  : on_worker{cfg, home}, node_{std::move(node)} {}

steering_actor::behavior_type steering_desk::make_behavior() {
  return {
    [this](const steering_change& x) {
      std::visit([&](const auto& what) { ask(x, what); }, x.what);
    },
    [this](const steering_call& x) { call(x); },
    [this](const steering_backup& x) { begin(x.what); },
    [this](const steering_taken& x) {
      if (std::exchange(x.what->is_waiting, false))
        send_next(x.what);
    },
  };
}

std::chrono::milliseconds steering_desk::patience() const {
  return std::chrono::milliseconds{node_->options.proposal_timeout_ms} + patience_more;
}

template <class Change>
void steering_desk::ask(const steering_change& asked, const Change& what) {
  constexpr bool is_slow = std::is_same_v<Change, take_snapshot>;
  request(asked.group, is_slow ? snapshot_patience : patience(), what)
    .then(
      [x = asked.x](const outcome& told) {
        x->answer(is_done(told) ? json_answer(describe(Change{}, told).dump() + "\n")
                                : refused_request(told));
      },
      [x = asked.x](const caf::error& why) { x->answer(refused_request(why)); });
}

void steering_desk::call(const steering_call& asked) {
  const auto send_request = [&](const auto& what) {
    request(asked.group, patience(), what)
      .then(
        [x = asked.x, to_json = asked.to_json](const outcome& told) {
          x->answer(is_done(told) ? json_answer(to_json(told.reply.view()))
                                  : refused_request(told));
        },
        [x = asked.x](const caf::error& why) { x->answer(refused_request(why)); });
  };
  std::visit(send_request, asked.what);
}

/// A snapshot has all that this replica has executed when it is asked for. That is all that was
/// acknowledged, once the replica has executed an entry that comes behind the request. To close a
/// session that never was is such an entry, which no state machine sees.
void steering_desk::begin(const backup_ptr& x) {
  if (backups_.use_count() > backups_max)
    return x->x->answer(no_backup("this node is sending others already: try again later"));
  x->place = backups_;
  const auto refuse = [x](const std::string& why) {
    x->x->answer(
      no_backup("this node can't confirm now that it has all that was acknowledged: " + why));
  };
  request(x->group, patience(), close_session{})
    .then(
      [this, x, refuse](const outcome& told) {
        if (told.index == 0)
          return refuse(reason_of(told));
        make_snapshot(x);
      },
      [refuse](const caf::error& why) { refuse(to_string(why)); });
}

void steering_desk::make_snapshot(const backup_ptr& x) {
  request(x->group, snapshot_patience, take_snapshot{})
    .then(
      [this, x](const outcome& made) {
        if (!is_done(made))
          return x->x->answer(no_backup(reason_of(made)));
        x->index = made.index;
        x->x->begin(head_of(*x));
        x->x->on_progress(
          [x, self = steering_actor{this}] { caf::anon_send(self, steering_taken{x}); });
        send_next(x);
      },
      [x](const caf::error& why) { x->x->answer(no_backup(to_string(why))); });
}

void steering_desk::send_next(const backup_ptr& x) {
  if (x->x->is_over())
    return;
  // Once the stream has begun, an error can only end it early. While the node writes a snapshot,
  // which may take minutes, it reads no other.
  request(x->group, snapshot_patience, read_snapshot{x->index, x->offset})
    .then(
      [this, x](const outcome& read) {
        if (read.reason == errc::proposal_dropped && ++x->refusals < busy_max) {
          x->is_waiting = true;
          delayed_send(this, busy_pause, steering_taken{x});
          return;
        }
        if (!is_done(read))
          return x->x->answer(no_backup(reason_of(read)));
        x->refusals = 0;
        if (read.reply.empty())
          return x->x->end();
        x->offset += read.reply.size();
        const auto unsent = x->x->write(std::string{read.reply.view()});
        x->is_waiting = unsent > unsent_bytes_max - snapshot_read_bytes_max;
        if (!x->is_waiting)
          send_next(x);
      },
      [x](const caf::error& why) { x->x->answer(no_backup(to_string(why))); });
}

} // namespace caucus
