#pragma once

#include "actors/admin/health/node_checks.hpp"
#include "actors/admin/health/stop_page.hpp"
#include "actors/admin/http/mounted_pages.hpp"
#include "actors/admin/http/page_visit.hpp"
#include "actors/admin/metrics/metrics_page.hpp"
#include "actors/admin/peers/peer_conditions.hpp"
#include "actors/admin/peers/peer_pages.hpp"
#include "actors/admin/status/group_pages.hpp"
#include "actors/admin/status/overview_page.hpp"

#include <optional>
#include <vector>

namespace caucus {

/// What a node answers over HTTP on its port: whether it is well, what it is, and what the program
/// has mounted. The runtime owns it. Thread-safe; requests come until the transport has stopped.
class node_pages {
public:
  /// This node's replica of a group, or why there is none.
  using group_finder = std::function<result<group_actor>(const std::string& name)>;

  /// The arguments outlive the last request.
  node_pages(const node_context& node, std::function<node_health()> health,
             group_finder find_group = {});
  ~node_pages() { close(); }
  node_pages(const node_pages&) = delete;
  node_pages& operator=(const node_pages&) = delete;

  /// Never throws, and never waits for anything but a handler of the program.
  void serve(const http::exchange_ptr& x) const;
  /// The same without the program's pages: for other nodes.
  void serve_own(const http::exchange_ptr& x) const;
  /// After the last request.
  void close();
  [[nodiscard]] mounted_pages& mounted() noexcept { return mounted_; }
  [[nodiscard]] const mounted_pages& mounted() const noexcept { return mounted_; }
  /// Serves what changes something, before the first request comes; false: it isn't for that.
  void steer_by(std::function<bool(const http::exchange_ptr&)> serve) {
    steering_ = std::move(serve);
  }

private:
  /// To read. What changes something is `steering`'s.
  struct page {
    std::string_view path; ///< `*` stands for one part of it.
    page_handler run;
    bool is_public = false; ///< Also for those who show no certificate.
  };

  [[nodiscard]] std::vector<page> all_pages();
  void check(node_checks::question asked, const page_visit& x) const;
  void show_home(const page_visit& x) const;
  void show_status(const page_visit& x);
  void list_groups(const page_visit& x) const;

  const node_context& node_;
  const group_finder find_group_;
  node_checks checks_;
  metrics_page metrics_{node_};
  mounted_pages mounted_;
  peer_pages peers_;
  peer_conditions conditions_{node_, peers_};
  group_pages groups_{node_, find_group_, peers_};
  stop_page stop_{node_, find_group_, peers_};
  int64_t started_ms_;
  overview_page overview_{node_, peers_, started_ms_};
  const std::vector<page> pages_;
  std::function<bool(const http::exchange_ptr&)> steering_;
};

} // namespace caucus
