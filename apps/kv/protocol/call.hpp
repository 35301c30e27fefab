#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace kv::rpc {

/// One gRPC call, with its messages as serialized bytes. Thread-safe. Once the call is over, reads
/// and writes have no effect.
class call {
public:
  /// Receives the next message, or nothing if the client has closed its side of the stream.
  using reader = std::function<void(std::optional<std::string>)>;

  virtual ~call() = default;

  /// The full name, in the form `/package.Service/Method`.
  [[nodiscard]] virtual const std::string& method() const noexcept = 0;
  /// Returns an empty string if the client has sent no metadata of this name.
  [[nodiscard]] virtual std::string metadata(const std::string& name) const = 0;
  /// The user that the connection's certificate names, or an empty string.
  [[nodiscard]] virtual std::string_view certified_user() const noexcept { return {}; }
  /// Whether the client has made this call as JSON over HTTP.
  [[nodiscard]] virtual bool is_from_gateway() const noexcept { return false; }

  /// Passes the next message to `on_message`, perhaps at once. Only one read may be pending. Over
  /// gRPC, reading pauses while many bytes wait to be sent to the client.
  virtual void read(reader on_message) = 0;
  /// Queues a message. @returns the number of unsent bytes.
  virtual size_t write(std::string message) = 0;
  [[nodiscard]] virtual size_t unsent_bytes() const = 0;
  /// Ends the call at once and drops unsent messages.
  virtual void cancel() = 0;
  /// Sends the last message and ends the call with success.
  virtual void answer(std::string message) = 0;
  /// Ends the call after all queued messages. `code` is a gRPC status code; 0 means success.
  virtual void finish(int code, std::string_view text) = 0;

  /// `callback` is called whenever all messages are sent, and when the call is over.
  virtual void on_progress(std::function<void()> callback) = 0;
  [[nodiscard]] virtual bool is_over() const = 0;
};

using call_ptr = std::shared_ptr<call>;
/// Runs on the server's thread, so it must not block. It must see to it that each call is ended.
using call_handler = std::function<void(const call_ptr&)>;

} // namespace kv::rpc
