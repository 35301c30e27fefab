#include "apps/kv/server/cluster_news.hpp"

#include <caf/send.hpp>

namespace kv {

answer_origin cluster_news::origin() const {
  const std::lock_guard guard{mutex_};
  return {cluster_, node_, now_.term};
}

uint64_t cluster_news::leader() const {
  const std::lock_guard guard{mutex_};
  return now_.leader;
}

bool cluster_news::is_leaderless() const {
  const std::lock_guard guard{mutex_};
  return now_.leader == 0 && clock::now() - led_at_ > patience_;
}

uint64_t cluster_news::commit() const {
  const std::lock_guard guard{mutex_};
  return now_.commit;
}

std::vector<cluster_view::member> cluster_news::members() const {
  const std::lock_guard guard{mutex_};
  return members_;
}

bool cluster_news::is_member() const {
  const std::lock_guard guard{mutex_};
  return is_member_ && now_.fault.empty();
}

void cluster_news::hear(const store_identity& x) {
  cluster_ = x.id;
  has_rules_2_ = true;
}

void cluster_news::hear(const caucus::group_changed& x) {
  const std::lock_guard guard{mutex_};
  if (now_.leader != 0)
    led_at_ = clock::now();
  now_ = x;
}

void cluster_news::hear(const caucus::group_members& x) {
  const std::lock_guard guard{mutex_};
  is_member_ = x.is_member || x.is_leader;
  members_.clear();
  for (const auto& one : x.members)
    members_.push_back({one.node, one.address, one.role != "voter" && one.role != "leaving"});
}

caucus::group_listener follow_group(caf::actor_system& system, const caucus::group_actor& group,
                                    std::shared_ptr<cluster_news> news) {
  const auto follow =
    [](caucus::group_listener::pointer self, const caucus::group_actor& of,
       const std::shared_ptr<cluster_news>& to) -> caucus::group_listener::behavior_type {
    return {[self, of, to](const caucus::group_changed& x) {
      to->hear(x);
      self->request(of, caf::infinite, caucus::members_request{})
        .then([to](const caucus::group_members& all) { to->hear(all); },
              [](const caf::error&) {}); // The next change brings them.
    }};
  };
  caucus::group_listener listener = system.spawn(follow, group, std::move(news));
  caf::anon_send(group, listener);
  return listener;
}

} // namespace kv
