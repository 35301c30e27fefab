#pragma once

#include "actors/cluster/common/cluster_actor.hpp"

namespace caucus::cluster {

/// Keeps the requests of programs and operators until the catalog can take them, repeats those that
/// come too early, and answers each in time.
class catalog_client final : public cluster_actor<catalog_client_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "catalog_client"; }
  void on_exit() override { pending_.clear(); }

private:
  struct pending_request {
    catalog_request request;
    int64_t since_ns = 0;
    callback<uint64_t> done;
    error obstacle{}; ///< Why the catalog has put it off.
    bool is_sent = false;
    bool may_be_executed = false;
    uint64_t deleted_generation = 0; ///< The catalog has the deletion, which isn't done yet.
  };

  /// The open group that the request asks for, if the copy has it.
  [[nodiscard]] catalog_copy::group_ptr found_by(const catalog_request& x) const;
  void on_tick();
  void advance(uint64_t number);
  void await_deletion(uint64_t number, bool is_late);
  void submit(uint64_t number, pending_request& x);
  void on_verdict(uint64_t number, const result<uint64_t>& verdict);
  void on_read(uint64_t number);
  void finish(uint64_t number, const result<uint64_t>& answer);
  [[nodiscard]] std::string why_silent() const;

  std::map<uint64_t, pending_request> pending_;
  std::set<uint64_t> deletions_; ///< The numbers of requests with a `deleted_generation`.
  uint64_t last_number_ = 0;
  bool has_reported_ = false;
  bool is_probing_ = false;
  bool is_silent_ = false; ///< The catalog doesn't answer: groups are found in the copy at once.
};

} // namespace caucus::cluster
