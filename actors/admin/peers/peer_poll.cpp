#include "actors/admin/peers/peer_poll.hpp"

#include <memory>
#include <mutex>

namespace caucus {

namespace {

struct running_poll {
  size_t peer_count = 0;
  std::function<void(const peer_answers&)> done;
  std::mutex mutex;
  peer_answers answers;

  void add(node_id peer, result<std::string> answer) {
    std::unique_lock guard{mutex};
    answers.emplace(peer, std::move(answer));
    const bool is_last = answers.size() == peer_count;
    guard.unlock();
    if (is_last)
      done(answers);
  }
};

} // namespace

void poll_peers(const peer_context& peers, peer_page_client& pages, const std::string& path,
                std::function<void(const peer_answers&)> done) {
  auto asked = peers.known.all();
  asked.erase(peers.node->options.id);
  if (asked.empty()) {
    done({});
    return;
  }
  const auto poll = std::make_shared<running_poll>();
  poll->peer_count = asked.size();
  poll->done = std::move(done);
  for (const auto& peer : asked)
    pages.get(peer.first, path, peer_poll_timeout,
              [poll, id = peer.first](auto answer) { poll->add(id, std::move(answer)); });
}

} // namespace caucus
