#include "actors/cluster/order_book.hpp"

namespace caucus::cluster {

void order_book::add(order what, int64_t patience_ns, callback<uint64_t> done) {
  orders_.emplace(++last_number_,
                  entry{std::move(what), at_.now_ns(), patience_ns, std::move(done)});
  advance(last_number_);
}

void order_book::look(bool has_reported) {
  has_reported_ = has_reported;
  for (auto next = orders_.begin(); next != orders_.end();)
    advance((next++)->first);
  if (is_silent_ && link_.is_fresh() && !std::exchange(is_probing_, true))
    link_.send(caf::make_message(revision_query{}), [this](const result<uint64_t>& told) {
      is_probing_ = false;
      is_silent_ = !told;
    });
}

directory_copy::group_ptr order_book::found_by(const order& x) const {
  directory_copy::group_ptr group;
  if (const auto* asked = std::get_if<lookup>(&x))
    group = at_.copy.find(asked->name);
  else if (const auto* told = std::get_if<group_command>(&x);
           told != nullptr && told->verb == group_verb::begin)
    group = at_.copy.find(told->name);
  const bool fits = group && group->state == group_state::open
                    && (is_placed(group->generation) || std::holds_alternative<lookup>(x));
  return fits && link_.is_loaded() ? group : nullptr;
}

void order_book::advance(uint64_t number) {
  auto& x = orders_.at(number);
  const auto age_ns = at_.now_ns() - x.since_ns;
  if (const auto group = found_by(x.what);
      group && !x.may_be_executed
      && (is_silent_ || age_ns >= std::min(x.patience_ns, at_.timeouts_ns(3)))) {
    is_silent_ = true;
    return finish(number, group->generation);
  }
  if (at_.copy.all()->removed.contains(at_.self()) && !x.is_asked)
    return finish(number,
                  error{errc::not_member, node_name(at_.self()) + " was removed from the cluster"});
  if (age_ns >= x.patience_ns)
    return finish(number, x.may_be_executed               ? error{errc::timeout, why_silent()}
                          : x.obstacle.code != errc::none ? x.obstacle
                                                          : error{errc::no_leader, why_silent()});
  const auto* command = std::get_if<node_command>(&x.what);
  const bool concerns_all = command != nullptr
                              ? command->verb != node_verb::join
                              : std::holds_alternative<lookup>(x.what) && !found_by(x.what);
  if (!x.is_asked && link_.is_fresh() && link_.has_leader() && (has_reported_ || !concerns_all))
    send(number, x);
}

void order_book::send(uint64_t number, entry& x) {
  x.is_asked = true;
  x.may_be_executed = !std::holds_alternative<lookup>(x.what) && !found_by(x.what);
  auto message = caf::make_message(revision_query{});
  if (const auto* node = std::get_if<node_command>(&x.what)) {
    message = caf::make_message(*node);
  } else if (x.may_be_executed) {
    auto group = std::get<group_command>(x.what);
    group.mark = link_.mark();
    for (const auto all = at_.copy.all(); const auto& known : all->nodes)
      if (!is_alive(at_.node, known.first))
        group.silent.insert(known.first);
    message = caf::make_message(std::move(group));
  }
  link_.send(std::move(message),
             [this, number](const result<uint64_t>& told) { on_verdict(number, told); });
}

void order_book::on_verdict(uint64_t number, const result<uint64_t>& told) {
  const auto found = orders_.find(number);
  if (found == orders_.end())
    return;
  auto& x = found->second;
  x.is_asked = false;
  const bool was_command = std::exchange(x.may_be_executed, false);
  if (!told && told.reason().code == errc::change_too_early) {
    x.obstacle = told.reason();
  } else if (was_command) {
    // The heartbeats of a read tell the other nodes of the commit, a tick sooner.
    link_.send(caf::make_message(revision_query{}), [](const auto&) {});
    finish(number, told);
  } else if (!told) {
    return; // A question is asked again.
  } else if (const auto group = found_by(x.what)) {
    finish(number, group->generation);
  } else if (const auto* asked = std::get_if<lookup>(&x.what); asked == nullptr) {
    advance(number); // It has to be begun after all.
  } else if (asked->name.empty()) {
    finish(number, uint64_t{0});
  } else {
    finish(number,
           error{errc::no_such_group, at_.copy.find(asked->name)
                                        ? "group '" + asked->name + "' is closed"
                                        : "the cluster has no group '" + asked->name + "'"});
  }
}

void order_book::finish(uint64_t number, const result<uint64_t>& told) {
  orders_.extract(number).mapped().done(told);
}

std::string order_book::why_silent() const {
  return link_.mark() == 0 ? "the cluster has no directory yet: it gets one when all its nodes run "
                             "this release and are connected"
                           : "the cluster's directory doesn't answer on " + node_name(at_.self())
                               + ": try again if it is electing a leader; it needs a majority of "
                                 "its voters (see caucus nodes)";
}

} // namespace caucus::cluster
