#pragma once

#include "actors/cluster/directory_link.hpp"

#include <variant>

namespace caucus::cluster {

/// The directory as it is now, or the generation of a group in it.
struct lookup {
  std::string name{};
};

/// What a program or an operator wants of the directory.
using order = std::variant<lookup, node_command, group_command>;

/// Keeps orders until the directory can take them, repeats those that come too early, and answers
/// each in time.
class order_book {
public:
  order_book(workplace& at, directory_link& link) : at_{at}, link_{link} {}

  void add(order what, int64_t patience_ns, callback<uint64_t> done);
  /// Once a tick. `has_reported`: the directory knows this node's groups.
  void look(bool has_reported);
  [[nodiscard]] bool is_empty() const noexcept { return orders_.empty(); }
  void close() { orders_.clear(); }

private:
  struct entry {
    order what;
    int64_t since_ns = 0;
    int64_t patience_ns = 0;
    callback<uint64_t> done;
    error obstacle{};
    bool is_asked = false;
    bool may_be_executed = false;
  };

  /// The open group that the order asks for, if the copy has it.
  [[nodiscard]] directory_copy::group_ptr found_by(const order& x) const;
  void advance(uint64_t number);
  void send(uint64_t number, entry& x);
  void on_verdict(uint64_t number, const result<uint64_t>& told);
  void finish(uint64_t number, const result<uint64_t>& told);
  [[nodiscard]] std::string why_silent() const;

  workplace& at_;
  directory_link& link_;
  std::map<uint64_t, entry> orders_;
  uint64_t last_number_ = 0;
  bool has_reported_ = false;
  bool is_probing_ = false;
  bool is_silent_ = false; ///< The directory is: groups are found in the copy at once.
};

} // namespace caucus::cluster
