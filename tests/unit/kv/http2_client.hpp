#pragma once

#include "apps/kv/port/http2_stream.hpp"

#include <doctest/doctest.h>

#include <arpa/inet.h>
#include <array>
#include <cstring>
#include <map>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace kv::port_test {

/// A TCP connection to a port on loopback.
class loopback_socket {
public:
  explicit loopback_socket(uint16_t port) : descriptor_{::socket(AF_INET, SOCK_STREAM, 0)} {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    REQUIRE(::connect(descriptor_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  }
  ~loopback_socket() { ::close(descriptor_); }
  loopback_socket(const loopback_socket&) = delete;
  loopback_socket& operator=(const loopback_socket&) = delete;

  void send(std::string_view bytes) const {
    ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  }

  /// Waits briefly for bytes. Returns nothing once the server has closed the connection.
  [[nodiscard]] std::optional<std::string> receive() const {
    pollfd readable{descriptor_, POLLIN, 0};
    if (::poll(&readable, 1, 2) <= 0)
      return std::string{};
    std::string bytes(size_t{64} << 10, '\0');
    const auto size = ::recv(descriptor_, bytes.data(), bytes.size(), 0);
    if (size <= 0)
      return std::nullopt;
    bytes.resize(static_cast<size_t>(size));
    return bytes;
  }

private:
  const int descriptor_;
};

/// An HTTP/2 client that sends and receives only inside `run_until`.
class http2_client {
public:
  struct stream {
    int32_t id = 0;
    std::string request;
    bool ends_request = true;
    size_t sent_bytes = 0;
    std::map<std::string, std::string> headers{}; ///< Includes the trailers.
    size_t header_blocks = 0;
    std::string body{};
    std::optional<uint32_t> close_code{};
  };
  using header_map = std::map<std::string, std::string>;

  explicit http2_client(uint16_t port) : socket_{port} {
    nghttp2_session_callbacks* table = nullptr;
    nghttp2_session_callbacks_new(&table);
    nghttp2_session_callbacks_set_on_begin_headers_callback(table, on_begin_headers);
    nghttp2_session_callbacks_set_on_header_callback(table, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(table, on_data);
    nghttp2_session_callbacks_set_on_stream_close_callback(table, on_close);
    nghttp2_session_client_new(&session_, table, this);
    nghttp2_session_callbacks_del(table);
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, nullptr, 0);
  }
  ~http2_client() { nghttp2_session_del(session_); }

  stream& post(const std::string& path, std::string body, bool ends_request = true,
               const header_map& headers = {}) {
    std::vector fields{port::copied_header(":method", "POST"),
                       port::copied_header(":scheme", "http"), port::copied_header(":path", path),
                       port::copied_header(":authority", "localhost")};
    for (const auto& [name, value] : headers)
      fields.push_back(port::copied_header(name, value));
    const nghttp2_data_provider provider{{}, read_request};
    const auto id =
      nghttp2_submit_request(session_, nullptr, fields.data(), fields.size(), &provider, nullptr);
    return streams_[id] = {id, std::move(body), ends_request};
  }

  stream& call(std::string body, bool ends_request = true, header_map headers = {}) {
    headers.emplace("content-type", "application/grpc");
    return post("/test.Service/Method", std::move(body), ends_request, headers);
  }

  void cancel(const stream& open) {
    nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, open.id, NGHTTP2_CANCEL);
  }

  /// Sets how much of each answer the server may send ahead. With 0 it can send only headers.
  void set_window(uint32_t bytes) {
    const nghttp2_settings_entry window{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, bytes};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &window, 1);
  }

  void run_until(const std::function<bool()>& is_done) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{60};
    while (!is_done()) {
      if (std::chrono::steady_clock::now() > deadline)
        FAIL("the condition hasn't become true");
      const uint8_t* frame = nullptr;
      for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_, &frame)) > 0;)
        socket_.send(as_text(frame, static_cast<size_t>(size)));
      const auto bytes = socket_.receive();
      is_closed_ = !bytes;
      if (bytes)
        nghttp2_session_mem_recv(session_, reinterpret_cast<const uint8_t*>(bytes->data()),
                                 bytes->size());
    }
  }

  stream& await(stream& open) {
    run_until([&open] { return open.close_code.has_value(); });
    return open;
  }

  [[nodiscard]] bool is_closed() const { return is_closed_; }

private:
  static std::string_view as_text(const uint8_t* bytes, size_t size) {
    return {reinterpret_cast<const char*>(bytes), size};
  }
  static stream& find(void* client, int32_t id) {
    return static_cast<http2_client*>(client)->streams_[id];
  }
  static int on_begin_headers(nghttp2_session*, const nghttp2_frame* frame, void* client) {
    ++find(client, frame->hd.stream_id).header_blocks;
    return 0;
  }
  static int on_header(nghttp2_session*, const nghttp2_frame* frame, const uint8_t* name,
                       size_t name_size, const uint8_t* value, size_t size, uint8_t, void* client) {
    find(client, frame->hd.stream_id)
      .headers.emplace(as_text(name, name_size), as_text(value, size));
    return 0;
  }
  static int on_data(nghttp2_session*, uint8_t, int32_t id, const uint8_t* bytes, size_t size,
                     void* client) {
    find(client, id).body += as_text(bytes, size);
    return 0;
  }
  static int on_close(nghttp2_session*, int32_t id, uint32_t code, void* client) {
    find(client, id).close_code = code;
    return 0;
  }
  static ssize_t read_request(nghttp2_session*, int32_t id, uint8_t* frame, size_t room,
                              uint32_t* flags, nghttp2_data_source*, void* client) {
    auto& open = find(client, id);
    const auto size = std::min(room, open.request.size() - open.sent_bytes);
    std::copy_n(open.request.data() + open.sent_bytes, size, frame);
    open.sent_bytes += size;
    if (open.ends_request && open.sent_bytes == open.request.size())
      *flags |= NGHTTP2_DATA_FLAG_EOF;
    else if (size == 0)
      return NGHTTP2_ERR_DEFERRED;
    return static_cast<ssize_t>(size);
  }

  loopback_socket socket_;
  nghttp2_session* session_ = nullptr;
  std::map<int32_t, stream> streams_;
  bool is_closed_ = false;
};

} // namespace kv::port_test
