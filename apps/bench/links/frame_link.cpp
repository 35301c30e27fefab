#include "apps/bench/links/measured_link.hpp"
#include "transport/transport.hpp"

#include <algorithm>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <stdexcept>

namespace caucus::bench {

namespace {

constexpr node_id leader_id{1};
constexpr node_id follower_id{2};

class link_end final : public transport::transport_listener {
public:
  link_end(std::function<void()> on_up, std::function<void()> on_message)
    : on_up_{std::move(on_up)}, on_message_{std::move(on_message)} {
    auto made = transport::make_tcp_transport({"127.0.0.1", 0});
    if (!made)
      throw std::runtime_error{made.reason().what};
    transport_ = *std::move(made);
  }
  ~link_end() override { transport_->stop(); }

  void start(node_id self, node_id peer, const link_end& other) {
    if (auto started = transport_->start({cluster_id{1}, self, directory_id{self.value()}}, *this);
        !started)
      throw std::runtime_error{started.reason().what};
    if (self == leader_id) // Only one end dials, so no connection replaces another.
      transport_->set_peers({{peer, other.transport_->local_endpoint()}});
  }
  void send(node_id to, const raft::message& message) {
    transport_->send(to, {{group_id{1}, message}});
  }

  result<void> on_hello(const transport::node_identity& /*peer*/) override { return {}; }
  void on_peer_up(const transport::node_identity& peer) override {
    transport_->confirm_peer(peer.node, peer.directory);
    on_up_();
  }
  void on_peer_down(node_id /*peer*/, const error& /*reason*/) override {}
  void on_messages(node_id /*from*/, std::vector<transport::routed_message> messages) override {
    for (size_t i = 0; i < messages.size(); ++i)
      on_message_();
  }

private:
  std::function<void()> on_up_;
  std::function<void()> on_message_;
  std::unique_ptr<transport::transport> transport_;
};

class frame_link final : public measured_link {
public:
  frame_link() {
    follower_.start(follower_id, leader_id, leader_);
    leader_.start(leader_id, follower_id, follower_);
    wait_until([this] { return ends_up_ == 2; });
  }

  void exchange(uint64_t count, uint64_t window) override {
    const auto first = std::min(count, window);
    {
      const std::lock_guard guard{mutex_};
      unsent_ = count - first;
      unanswered_ = count;
    }
    for (uint64_t i = 0; i < first; ++i)
      leader_.send(follower_id, request_);
    wait_until([this] { return unanswered_ == 0; });
  }

private:
  static raft::message make_request() {
    const raft::entry entry{{index_t{2}, term_t{1}},
                            0,
                            {.payload = shared_bytes::copy_of(std::string(request_bytes, 'x'))}};
    return raft::append_entries{
      term_t{1}, {index_t{1}, term_t{1}}, index_t{1}, {std::make_shared<const raft::entry>(entry)}};
  }

  void wait_until(const std::function<bool()>& is_done) {
    std::unique_lock guard{mutex_};
    if (!changed_.wait_for(guard, std::chrono::minutes{2}, is_done))
      throw std::runtime_error{"the transport has lost its connection"};
  }

  void count_end() {
    const std::lock_guard guard{mutex_};
    ++ends_up_;
    changed_.notify_one();
  }

  void on_reply() {
    const std::lock_guard guard{mutex_};
    if (unsent_ > 0) {
      --unsent_;
      leader_.send(follower_id, request_);
    }
    if (--unanswered_ == 0)
      changed_.notify_one();
  }

  const raft::message request_ = make_request();
  const raft::message reply_ = raft::append_reply{term_t{1}, true, index_t{2}};
  std::mutex mutex_;
  std::condition_variable changed_;
  int ends_up_ = 0;
  uint64_t unsent_ = 0;
  uint64_t unanswered_ = 0;
  link_end leader_{[this] { count_end(); }, [this] { on_reply(); }};
  link_end follower_{[this] { count_end(); }, [this] { follower_.send(leader_id, reply_); }};
};

} // namespace

std::unique_ptr<measured_link> make_frame_link() { return std::make_unique<frame_link>(); }

} // namespace caucus::bench
