#include "actors/admin/status/group_pages.hpp"

#include "actors/admin/health/sentences.hpp"
#include "actors/admin/http/page_errors.hpp"
#include "actors/cluster/catalog_copy.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

using std::chrono::milliseconds;

/// A replica and its machine answer within milliseconds, unless something is wrong.
constexpr milliseconds own_limit{1000};
/// Another node waits so long for its own replica.
constexpr milliseconds peer_limit = own_limit + milliseconds{500};

std::string path_of(const std::string& group) { return "/v1/groups/" + http::to_percent(group); }

http::response to_response(const std::string& group, const availability& x) {
  const nlohmann::json told{
    {"group", group}, {"is_available", x.is_available}, {"why", x.why}, {"next_step", x.next_step}};
  return {.body = told.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n"};
}

/// A placed group keeps the addresses that its members came with. The catalog follows the nodes.
void take_current_addresses(const node_context& node, group_members& of) {
  const auto directory = node.own_board.find(std::string{directory_name});
  const auto known = directory ? directory->members() : nullptr;
  if (!known)
    return;
  for (auto& x : of.members)
    if (const auto now = known->addresses.find(node_id{x.node}); now != known->addresses.end())
      x.address = to_string(now->second);
}

} // namespace

/// Somebody wants to know why a group isn't available.
struct group_pages::inquiry {
  page_visit visit;
  std::mutex mutex; ///< Guards what follows, while others are asked.
  group_reports reports;
  size_t missing = 0;

  void answer() const {
    const auto& own = reports.told.at(reports.asked);
    const auto& group = visit.name;
    if (reports.best() != nullptr || own)
      visit.answer(to_response(group, judge(reports.facts())));
    else if (own.reason().code == errc::no_such_group)
      visit.answer(caucus::to_response(own.reason()));
    else // It says what to do as well.
      visit.answer(to_response(group, {.why = as_sentence(in_short(own.reason().what))}));
  }
};

void group_pages::show(const page_visit& x) {
  read_own(x.name, [this, x](result<group_page> own) {
    if (!own)
      return x.answer(caucus::to_response(own.reason()));
    const node_id leader{own->status.leader};
    if (x.is_local || own->members.is_leader || !own->reaches_leader)
      return x.answer({.body = own->to_json()});
    peers_.get(leader, path_of(x.name), peer_limit,
               [x, own = *std::move(own)](const result<std::string>& told) mutable {
                 if (const auto page = told ? group_page::read(*told) : told.reason())
                   own.take_progress(*page);
                 x.answer({.body = own.to_json()});
               });
  });
}

void group_pages::explain(const page_visit& x) {
  const auto asked = std::make_shared<inquiry>();
  asked->visit = x;
  asked->reports = begin_reports();
  const auto record = node_.catalog ? node_.catalog->find(x.name) : nullptr;
  asked->reports.is_placed = record && is_placed(record->generation);
  read_own(x.name, [this, asked](result<group_page> own) {
    asked->reports.told.emplace(asked->reports.asked, std::move(own));
    ask_others(asked);
  });
}

void group_pages::ask_others(const std::shared_ptr<inquiry>& x) {
  const auto whom = others_to_ask(*x);
  x->missing = whom.size();
  if (whom.empty())
    return x->answer();
  for (const auto id : whom)
    peers_.get(id, path_of(x->visit.name), peer_limit, [x, id](const result<std::string>& told) {
      auto page = told ? group_page::read(*told) : told.reason();
      {
        const std::lock_guard guard{x->mutex};
        x->reports.told.emplace(id, std::move(page));
        if (--x->missing > 0)
          return;
      }
      x->answer();
    });
}

/// The group's members, as far as this node knows them; else everybody.
std::vector<node_id> group_pages::others_to_ask(const inquiry& x) const {
  std::vector<node_id> whom;
  if (x.visit.is_local)
    return whom;
  const auto* own = x.reports.best();
  const auto gauge = node_.board.find(x.visit.name);
  const auto members = own != nullptr                         ? own->configuration()
                       : gauge != nullptr && gauge->members() ? *gauge->members()
                                                              : membership::configuration{};
  for (const auto& [id, link] : x.reports.links)
    if (link.is_connected && (members.voters.empty() || members.is_member(id)))
      whom.push_back(id);
  return whom;
}

group_reports group_pages::begin_reports() const {
  constexpr int64_t ns_per_ms = 1'000'000;
  group_reports x{.asked = node_.options.id,
                  .now_ms = node_.environment->wall_clock_ns() / ns_per_ms};
  for (const auto& [id, peer] : node_.cluster.all())
    x.links.emplace(
      id, group_reports::peer_link_state{.is_connected = peer.is_connected,
                                         .since_ms = node_.since_ms(peer),
                                         .refusal = peer.is_refused ? peer.reason : std::string{}});
  return x;
}

void group_pages::read_own(const std::string& name, callback done) {
  const auto group = find_(name);
  if (!group)
    return done(group.reason());
  questions_.ask({*group}, group_questions::about::all, own_limit,
                 [this, name, done = std::move(done)](const std::vector<replica_answer>& told) {
                   done(make_page(name, told.front()));
                 });
}

result<group_page> group_pages::make_page(const std::string& name,
                                          const replica_answer& told) const {
  const auto self = node_.options.id;
  if (!told.members)
    return error{errc::timeout, "the replica of group '" + name + "' on " + name_nodes({self})
                                  + " doesn't answer; if it stays so, restart the node"};
  group_page page{.status = {}, .members = *told.members};
  if (!node_.routes.find(hash_group(name, 1))) // That is the generation of a program's own group.
    take_current_addresses(node_, page.members);
  const auto gauge = node_.board.find(name);
  if (told.status) {
    page.status = *told.status;
  } else { // Without the machine's part.
    page.is_busy = true;
    page.status = {.group = name,
                   .node = self.value(),
                   .role = told.members->is_leader ? "leader" : "follower",
                   .term = told.members->term,
                   .leader = told.members->leader,
                   .commit = gauge ? gauge->committed.load() : 0,
                   .last = gauge ? gauge->last.load() : 0,
                   .fault = "the state machine doesn't answer: a command takes long"};
  }
  if (const auto members = gauge ? gauge->members() : nullptr)
    page.old_voters = members->outgoing;
  const node_id leader{page.status.leader};
  page.has_room = node_.room.is_there();
  page.has_vote = !node_.past->is_blank();
  page.reaches_leader =
    leader != node_id{} && (leader == self || node_.peers->is_connected(leader));
  return page;
}

} // namespace caucus
