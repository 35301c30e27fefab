#pragma once

#include "actors/admin/node_pages.hpp"
#include "actors/node/node_parts.hpp"
#include "tests/support/http_client.hpp"
#include "tests/support/no_links.hpp"
#include "transport/http/server.hpp"

namespace caucus::testing {

/// What an HTTP client was told.
struct http_answer {
  std::string status; ///< As in "200 OK".
  std::string head;
  std::string body;

  [[nodiscard]] bool has(const std::string& part) const {
    return (head + body).find(part) != std::string::npos;
  }
};

/// One request on a connection of its own.
inline http_answer ask(const endpoint& where, const std::string& path,
                       const std::string& method = "GET") {
  http_client client{where};
  client.send(method + " " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  const auto told = client.read_rest();
  const auto end = told.find("\r\n\r\n") + 4;
  const auto status = told.find(' ') + 1;
  return {told.substr(status, told.find('\r') - status), told.substr(0, end), told.substr(end)};
}

/// A node's pages at a port, without the node: a test says how that is.
class served_pages {
public:
  served_pages() {
    parts.node->options.id = node_id{2};
    parts.node->options.members.emplace(node_id{2}, endpoint{"host2", 7101});
    parts.peers->links = std::make_unique<no_links>();
    parts.node->environment = std::make_shared<node_environment>();
    parts.node->environment->wall_clock_ns = [this] { return now_ns.load(); };
  }

  [[nodiscard]] http_answer get(const std::string& path, const std::string& method = "GET") const {
    return ask(address_, path, method);
  }

  std::atomic<int64_t> now_ns{0};
  const node_parts parts;
  node_health health;
  node_view view = parts.view();
  node_pages pages{view, [this] { return health; }};

private:
  http::server server_{{}, [this](const http::exchange_ptr& x) { pages.serve(x); }};
  endpoint address_ = *server_.listen({"127.0.0.1", 0});
};

} // namespace caucus::testing
