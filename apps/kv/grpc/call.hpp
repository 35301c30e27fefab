#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace kv::rpc {

/// One call of gRPC, with its messages as bytes. Thread-safe. Once it is over, nothing has an
/// effect any more.
class call {
public:
  /// None: the client has said all.
  using reader = std::function<void(std::optional<std::string>)>;

  virtual ~call() = default;

  /// `/package.Service/Method`
  [[nodiscard]] virtual const std::string& method() const noexcept = 0;
  /// Empty if the client has sent none of this name.
  [[nodiscard]] virtual std::string metadata(const std::string& name) const = 0;

  /// Gives the next message to `then`, on the server's thread. One read at a time. While the client
  /// has much to take yet, nothing is read.
  virtual void read(reader then) = 0;
  /// @returns how many bytes wait to be sent.
  virtual size_t write(std::string message) = 0;
  [[nodiscard]] virtual size_t waiting_bytes() const = 0;
  /// The end, at once: what waits is dropped.
  virtual void cancel() = 0;
  /// The last message, and the end with success.
  virtual void answer(std::string message) = 0;
  /// The end, after all messages. `code` is gRPC's; 0: success.
  virtual void finish(int code, std::string_view text) = 0;

  /// `run` is called when all is sent, and when the call is over.
  virtual void on_progress(std::function<void()> run) = 0;
  [[nodiscard]] virtual bool is_over() const = 0;
};

using call_ptr = std::shared_ptr<call>;
/// On the server's thread: it mustn't wait for anything. It has to end each call.
using call_handler = std::function<void(const call_ptr&)>;

} // namespace kv::rpc
