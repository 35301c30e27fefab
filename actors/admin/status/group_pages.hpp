#pragma once

#include "actors/admin/health/group_reports.hpp"
#include "actors/admin/http/page_visit.hpp"
#include "actors/admin/peers/peer_pages.hpp"
#include "actors/admin/status/group_questions.hpp"
#include "actors/messages/node_context.hpp"

#include <functional>
#include <memory>
#include <string>

namespace caucus {

/// One group's pages: how it is, and why it is available or isn't. Thread-safe.
class group_pages {
public:
  using group_finder = std::function<result<group_actor>(const std::string& name)>;

  /// `node` and `peers` outlive `close`.
  group_pages(const node_context& node, group_finder find, peer_pages& peers)
    : node_{node}, find_{std::move(find)}, peers_{peers} {}

  /// `GET /v1/groups/NAME`
  void show(const page_visit& x);
  /// `GET /v1/groups/NAME/why`
  void explain(const page_visit& x);
  /// Who still waits gets no answer. Call it before that of `peers`.
  void close() { questions_.close(); }

private:
  struct inquiry;
  using callback = std::function<void(result<group_page>)>;

  void read_own(const std::string& name, callback done);
  [[nodiscard]] result<group_page> make_page(const std::string& name,
                                             const replica_answer& told) const;
  /// How this node is connected to the others.
  [[nodiscard]] group_reports begin_reports() const;
  [[nodiscard]] std::vector<node_id> others_to_ask(const inquiry& x) const;
  void ask_others(const std::shared_ptr<inquiry>& x);

  const node_context& node_;
  const group_finder find_;
  peer_pages& peers_;
  group_questions questions_;
};

} // namespace caucus
