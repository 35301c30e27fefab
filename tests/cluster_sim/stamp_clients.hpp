#pragma once

#include "tests/cluster_sim/machines.hpp"
#include "tests/cluster_sim/stamp_book.hpp"

namespace caucus::cluster_sim {

/// One stamp book in each group: in the shards of a kind, in a placed group, and in a group that
/// the programs open themselves. The clients check that no acknowledged stamp is lost, and that the
/// log's time never runs ahead.
class stamp_clients {
public:
  using group_set = std::set<std::string>;

  /// Its snapshots travel slowly, and its shards need scratch files.
  static program make_program();

  /// A node answers for such a group from its own replica, even if the others serve without it.
  static bool uses_local_replica(const std::string& group);

  explicit stamp_clients(machines& cluster) : cluster_{cluster} {}

  /// Creates the groups, and makes their states large.
  void open_books();
  [[nodiscard]] group_set groups() const;
  /// Sends a command to each of the groups, and returns those for which it has failed. Calls
  /// `meanwhile` now and then.
  group_set stamp(uint64_t key, const group_set& groups,
                  const std::function<void()>& meanwhile = {});
  /// Doesn't wait.
  void stamp_all_in_background(uint64_t key);
  /// Throws `violation` for what the answers have shown.
  void check() const;

private:
  struct book {
    std::string actor{}; ///< Its name in the shard; empty in other groups.
    int64_t stamps = 0;  ///< The most that were acknowledged.
    int64_t log_ns = 0;  ///< Of that stamp,
    int64_t sent_ns = 0; ///< and when its command was sent.
  };

  [[nodiscard]] int64_t now_ns();
  [[nodiscard]] stamp_book_actor handle_on(uint64_t key, const std::string& group);
  template <class... Args>
  void send(uint64_t key, const std::string& group, const std::function<void(bool)>& done,
            Args... args);
  void on_stamp(const std::string& group, const book& before, const book& answer);

  machines& cluster_;
  std::map<std::string, book> books_;
  std::string problem_;
};

} // namespace caucus::cluster_sim
