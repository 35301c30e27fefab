#pragma once

#include "actors/context/node_context.hpp"
#include "actors/node/access/issuer_check.hpp"
#include "actors/node/access/token_store.hpp"
#include "actors/reports/report_context.hpp"
#include "actors/users/key_fetcher.hpp"

#include <thread>

namespace caucus {

/// Loads the node's tokens, destinations and users' keys, and keeps them up to date.
class node_credentials {
public:
  node_credentials(node_context& node, report_context& reports) : node_{node}, reports_{reports} {}
  ~node_credentials() { stop(); }
  node_credentials(const node_credentials&) = delete;
  node_credentials& operator=(const node_credentials&) = delete;

  /// Also sets the node's `network`. With end users, `on_tick` runs twice a second from
  /// `note_started` on.
  result<void> open(std::function<void()> on_tick);
  /// The data directory is this node's from now on.
  void note_started() noexcept { has_started_ = true; }
  void stop();

  // Each is null unless the options ask for it.
  [[nodiscard]] const auto& tokens() const noexcept { return tokens_; }
  [[nodiscard]] const auto& authenticator() const noexcept { return authenticator_; }
  [[nodiscard]] const auto& key_fetcher() const noexcept { return key_fetcher_; }
  [[nodiscard]] const auto& issuer() const noexcept { return issuer_; }

private:
  result<void> open_destinations();
  result<void> open_users();
  std::shared_ptr<outside::http_client> client();
  void reload_files();
  void renew_keys();
  void log_skipped_keys(const std::vector<users::skipped_key>& skipped) const;

  node_context& node_;
  report_context& reports_;
  std::shared_ptr<outside::http_client> client_;
  std::shared_ptr<token_store> tokens_;
  std::shared_ptr<users::authenticator> authenticator_;
  std::shared_ptr<users::key_fetcher> key_fetcher_;
  std::shared_ptr<issuer_check> issuer_;
  std::vector<std::shared_ptr<watched_file>> files_;
  users::key_fetcher::status reported_; ///< What the log has.
  std::string saved_keys_;              ///< What this process has written to the data directory.
  std::atomic<bool> has_started_{false};
  std::jthread thread_;
};

} // namespace caucus
