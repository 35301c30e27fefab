#include "tests/cluster_sim/clients.hpp"

#include "actors/interfaces/error_words.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

void clients::write(uint64_t key, const std::string& group,
                    const cluster::callback<std::string>& on_answer) {
  const bool is_own = group == own_group;
  const auto known = cluster_.catalog(key).find(group);
  if (!is_own && !known)
    return on_answer(error{errc::no_such_group, "the node hasn't heard of it"});
  const auto command = checker_.on_sent(group, is_own ? 1 : known->incarnation());
  node on{cluster_.node_of(key).shared_from_this()};
  const journal_actor to =
    is_own && cluster_.is_upgraded(key) ? on.spawn_replicated(group, make_counted_journal())
    : is_own                            ? on.spawn_replicated(group, make_journal())
             : caf::actor_cast<journal_actor>(cluster_.service(key).make_handle(
               group, command.incarnation, make_journal().table().rows));
  cluster_.system().spawn(
    [&checker = checker_, command, on_answer](caf::event_based_actor* self,
                                              const journal_actor& handle) {
      self->request(handle, caf::infinite, caf::put_atom_v, command.word)
        .then(
          [&checker, handle, command, on_answer](const std::string& words) {
            checker.on_acknowledged(command, words);
            on_answer(words);
          },
          [&checker, command, on_answer](const caf::error& why) {
            const auto code = static_cast<errc>(why.code());
            if (is_not_executed(why))
              checker.on_not_executed(command);
            on_answer(error{code, words_of(why)});
          });
    },
    to);
}

result<std::string> clients::write_and_wait(uint64_t key, const std::string& group) {
  const auto answer = std::make_shared<std::optional<result<std::string>>>();
  write(key, group, [answer](const result<std::string>& x) { *answer = x; });
  if (!cluster_.pass_until([&] { return answer->has_value(); }, 60s))
    throw violation{"a command for group " + group + " gets no answer"};
  checker_.check();
  return **answer;
}

template <class Request>
outcome clients::ask(const group_actor& replica, Request what) {
  const auto answer = std::make_shared<std::optional<outcome>>();
  cluster_.system().spawn(
    [what, answer](caf::event_based_actor* self, const group_actor& asked) {
      self->request(asked, caf::infinite, what)
        .then([answer](const outcome& x) { *answer = x; }, [](const caf::error&) {});
    },
    replica);
  cluster_.pass_until([&] { return answer->has_value(); }, 5s);
  return answer->value_or(outcome{.kind = outcome_kind::unknown});
}

std::optional<clients::backup> clients::make_backup(uint64_t key, const std::string& group) {
  const auto words = write_and_wait(key, group);
  cluster_.pass(300ms); // Until this node's replica has executed it, too.
  const auto replica = node{cluster_.node_of(key).shared_from_this()}.group(group);
  if (!words || !replica)
    return std::nullopt;
  const auto snapshot = ask(*replica, take_snapshot{});
  backup made{.file = {}, .words = *words};
  for (auto part = snapshot; part.kind == outcome_kind::committed;) {
    part = ask(*replica, read_snapshot{snapshot.index, made.file.size()});
    if (part.kind == outcome_kind::committed && part.reply.empty())
      return made;
    made.file += part.reply.view();
  }
  return std::nullopt;
}

} // namespace caucus::cluster_sim
