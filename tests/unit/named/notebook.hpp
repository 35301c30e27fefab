#pragma once

// An actor that can do everything that the tests of named actors and their messages need.

#include "caucus/local_messages.hpp"
#include "caucus/node.hpp"

CAUCUS_BEGIN_LOCAL_MESSAGES(notebooks, 670)
CAF_ADD_ATOM(notebooks, notebooks, note_atom, "note")
CAF_ADD_ATOM(notebooks, notebooks, read_atom, "read")
CAF_ADD_ATOM(notebooks, notebooks, tell_atom, "tell")
CAF_ADD_ATOM(notebooks, notebooks, ask_atom, "ask")
CAF_ADD_ATOM(notebooks, notebooks, peek_atom, "peek")
CAF_ADD_ATOM(notebooks, notebooks, heard_atom, "heard")
CAF_ADD_ATOM(notebooks, notebooks, later_atom, "later")
CAF_ADD_ATOM(notebooks, notebooks, cancel_atom, "cancel")
CAF_ADD_ATOM(notebooks, notebooks, erase_atom, "erase")
CAF_ADD_ATOM(notebooks, notebooks, flood_atom, "flood")
CAF_ADD_ATOM(notebooks, notebooks, odd_atom, "odd")
CAUCUS_END_LOCAL_MESSAGES(notebooks)

namespace notebooks {

using std::string;

using notebook_actor = caucus::interface<
  caf::result<string>(note_atom, string), caf::result<string>(read_atom),
  caf::result<void>(tell_atom, string, string), caf::result<void>(ask_atom, string, string),
  caf::result<void>(peek_atom, string), caf::result<void>(heard_atom, string, string),
  caf::result<uint64_t>(later_atom, uint32_t, string), caf::result<void>(cancel_atom, uint64_t),
  caf::result<void>(erase_atom), caf::result<void>(flood_atom, string, uint32_t, string),
  caf::result<void>(odd_atom, string)>;

/// What a sender with another version of the program may believe.
using odd_actor = caucus::interface<caf::result<void>(odd_atom, int64_t)>;

struct notebook {
  string text;
  std::map<string, uint64_t> counts; ///< Of the words that begin with '#'; they aren't in `text`.
};

template <class F>
auto inspect(F& f, notebook& x) {
  return caucus::versioned<1>(f, "notebook", caucus::field("text", x.text),
                              caucus::field("counts", x.counts));
}

/// `KIND:NAME` is a named actor; anything else is a group.
template <class Interface = notebook_actor>
caucus::actor_address<Interface> address_of(const string& to) {
  const auto colon = to.find(':');
  return colon == string::npos
           ? caucus::group_named<Interface>(to)
           : caucus::named<Interface>(to.substr(0, colon), to.substr(colon + 1));
}

/// Some words do more than being noted.
inline caf::result<string> note(notebook& x, caucus::effects& out, const string& word) {
  if (word == "fail" && x.text.find("lenient") == string::npos)
    return caf::make_error(caf::sec::invalid_argument, "as wished");
  if (word.starts_with("#echo "))
    out.tell(address_of(word.substr(6)), note_atom_v, "#back");
  if (word.starts_with("#"))
    return std::to_string(++x.counts[word]);
  x.text += word == "name"     ? string{out.name()}
            : word == "random" ? std::to_string(out.random()) + " "
            : word == "huge"   ? string(caucus::actor_state_bytes_max, 'x')
                               : word;
  if (word == "throw") {
    out.tell(address_of("book:witness"), note_atom_v, "thrown");
    throw std::runtime_error{"as wished"};
  }
  return x.text;
}

inline auto make_notebook() {
  using caucus::effects;
  return caucus::replicated<notebook_actor, notebook>()
    .command(
      [](notebook& x, effects& out, note_atom, const string& word) { return note(x, out, word); })
    .query([](const notebook& x, read_atom) {
      auto all = x.text;
      for (const auto& [word, count] : x.counts)
        all += word.substr(0, word.find(' ')) + "=" + std::to_string(count);
      return all;
    })
    .command([](notebook& x, effects& out, tell_atom, const string& to, const string& word) {
      ++x.counts["#sent"];
      out.tell(address_of(to), note_atom_v, word);
    })
    .command([](notebook&, effects& out, ask_atom, const string& to, const string& word) {
      out.ask(address_of(to), note_atom_v, word)
        .then(heard_atom_v, string{"result"})
        .or_else(heard_atom_v, string{"error"});
    })
    .command([](notebook&, effects& out, peek_atom, const string& to) {
      out.ask(address_of(to), read_atom_v).then(heard_atom_v, string{"peeked"});
    })
    .command([](notebook& x, heard_atom, const string& how, const string& what) {
      x.text += "[" + how + ": " + what + "]";
    })
    .command([](notebook&, effects& out, later_atom, uint32_t seconds, const string& word) {
      return out.after(std::chrono::seconds{seconds}, note_atom_v, word);
    })
    .command([](notebook&, effects& out, cancel_atom, uint64_t id) { out.cancel(id); })
    .command([](notebook&, effects& out, erase_atom) { out.erase(); })
    .command([](notebook&, effects& out, flood_atom, const string& to, uint32_t count,
                const string& word) {
      for (uint32_t i = 0; i < count; ++i)
        out.tell(address_of(to), note_atom_v, word);
    })
    .command([](notebook&, effects& out, odd_atom, const string& to) {
      out.tell(address_of(to), note_atom_v, "a");
      out.tell(address_of<odd_actor>(to), odd_atom_v, 1);
      out.tell(address_of(to), note_atom_v, "b");
    });
}

} // namespace notebooks
