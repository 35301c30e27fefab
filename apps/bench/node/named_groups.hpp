#pragma once

#include "apps/bench/node/records.hpp"
#include "caucus/messages.hpp"
#include "caucus/node.hpp"

#include <caf/scoped_actor.hpp>

#include <istream>
#include <map>
#include <memory>
#include <optional>

namespace caucus::bench {

/// Groups of one node that a driver opens by name, and what it has done with them: one line says
/// what, one line tells what came of it (`named_cluster` is the other side).
class named_groups {
public:
  named_groups(caf::actor_system& system, node& owner) : owner_{owner}, self_{system} {}

  std::string answer_line(const std::string& verb, std::istream& arguments);

private:
  using words = std::istream;
  struct opened {
    group_actor group;
    records_actor records{};         ///< Of a group with records.
    uint64_t count = 0;              ///< So many.
    std::shared_ptr<load_run> run{}; ///< Measures now.
  };

  std::string open(const std::string& name, words& arguments);
  std::string status(const group_actor& group);
  std::string transfer(const group_actor& group, words& arguments);
  std::string resize(opened& of, words& arguments);
  std::string fill(const group_actor& group, words& arguments);
  std::string snapshot(const group_actor& group);
  std::string receive(const group_actor& group, words& arguments);
  std::string catch_up(const group_actor& group, words& arguments);
  std::string load(opened& of, words& arguments);
  static std::string unload(opened& of);

  /// Asks and waits. Any outcome but `committed` or the `accepted` error is a failure.
  template <class Request>
  outcome ask(const group_actor& group, Request request, std::optional<errc> accepted = {});

  node& owner_;
  caf::scoped_actor self_;
  std::map<std::string, opened> groups_;
};

} // namespace caucus::bench
