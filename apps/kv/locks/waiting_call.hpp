#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/locks/local_watch.hpp"
#include "apps/kv/protocol/call.hpp"

namespace kv {

/// Returns a query for the queue of a lock or an election: the keys below `NAME/`, oldest first.
range_query queue_query(const std::string& name);

/// The base of the calls that wait for keys to change, for as long as their client stays.
/// Thread-safe.
class waiting_call : public std::enable_shared_from_this<waiting_call>, protected api_backend {
public:
  /// Makes a response from the header's revision and the key that holds the lock or leads.
  using encoder = std::function<std::string(const answer_origin&, int64_t, const record&)>;

  /// `backend` must act for a user, not for a token, which might expire during the wait.
  waiting_call(api_backend backend, rpc::call_ptr call, std::string name, encoder encode)
    : api_backend{std::move(backend)},
      call_{std::move(call)},
      name_{std::move(name)},
      encode_{std::move(encode)} {}
  virtual ~waiting_call() = default;
  waiting_call(const waiting_call&) = delete;
  waiting_call& operator=(const waiting_call&) = delete;

protected:
  /// The part of the queue that `on_queue` needs.
  [[nodiscard]] virtual range_query next_query() const = 0;
  /// Either ends the call or calls `watch`.
  virtual void on_queue(const answer_origin& origin, const range_answer& queue) = 0;
  /// Called once, when the call has failed or its client has gone.
  virtual void on_abandoned() {}

  /// Begins by reading the queue.
  void begin_waiting();
  /// Passes changes to `on_event` until it returns false, and then reads the queue again.
  void watch(watch_create options,
             std::function<bool(const watch_reply&, const watch_event&)> on_event);
  /// Ends the call with its response.
  void succeed(std::string response);
  /// Returns a callback that ends the call with an error. It keeps this object alive.
  error_callback failure_callback();

  const rpc::call_ptr call_;
  const std::string name_;
  const encoder encode_;

private:
  void read_keys();
  /// @returns false if the call had ended already.
  bool end();

  std::mutex mutex_; ///< Guards the members below.
  std::shared_ptr<local_watch> watch_;
  bool has_ended_ = false;
};

} // namespace kv
