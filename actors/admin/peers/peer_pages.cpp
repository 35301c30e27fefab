#include "actors/admin/peers/peer_pages.hpp"

#include "actors/admin/peers/peer_page_line.hpp"

namespace caucus {

namespace {

/// Longer ones are no page's, and don't fit into a request.
constexpr size_t path_bytes_max = 2048;

} // namespace

peer_pages::peer_pages(const node_context& node, std::shared_ptr<transport::client_dialler> dialler)
  : node_{node}, callers_{std::make_shared<page_callers>()}, dialler_{std::move(dialler)} {}

peer_pages::~peer_pages() { close(); }

void peer_pages::get(node_id from, const std::string& path, std::chrono::milliseconds limit,
                     callback done) {
  if (path.size() > path_bytes_max) {
    callers_->call(done, error{errc::invalid_argument, "there is no page with so long a path"});
    return;
  }
  for (;;) { // Again if the line ends just now.
    const auto line = line_to(from);
    if (!line) {
      callers_->call(done, line.reason());
      return;
    }
    if ((*line)->ask(path, limit, done))
      return;
  }
}

result<std::shared_ptr<peer_page_line>> peer_pages::line_to(node_id peer) {
  const auto name = "node " + std::to_string(peer.value());
  auto known = node_.cluster.find(peer);
  if (!known)
    return error{errc::not_found,
                 peer == node_.options.id
                   ? name + " needn't ask itself"
                   : name + " isn't known to node " + std::to_string(node_.options.id.value())};
  if (!known->is_connected || known->places.empty())
    return error{errc::unreachable,
                 name + " isn't connected" + (known->reason.empty() ? "" : ": " + known->reason)};
  const std::lock_guard guard{mutex_};
  if (is_closed_)
    return error{errc::stopping, "this node is stopping"};
  auto& line = lines_[peer];
  if (line && !line->has_ended())
    return line;
  if (const auto lack = line ? line->lack(known->since_ns) : std::nullopt)
    return *lack;
  if (!dialler_)
    dialler_ = transport::client_dialler::shared();
  const auto& options = node_.options;
  line = std::make_shared<peer_page_line>(
    peer_page_line::setup{.peer = peer,
                          .known = *std::move(known),
                          .dialler = dialler_,
                          .callers = callers_,
                          .certificate = {options.tls_cert, options.tls_key, options.tls_ca},
                          .is_tls_optional = options.tls_optional,
                          .by = options.peer_transport});
  return line;
}

void peer_pages::close() {
  std::unique_lock guard{mutex_};
  is_closed_ = true;
  const auto lines = std::exchange(lines_, {});
  const auto dialler = std::exchange(dialler_, nullptr);
  guard.unlock();
  for (const auto& [peer, line] : lines)
    line->close({errc::stopping, "this node is stopping"});
  callers_->wait();
}

} // namespace caucus
