#pragma once

#include "caucus/actor.hpp"

namespace data_test {

template <int Version>
struct note {
  std::string text;
  int32_t stars = 0;

  static void define(caucus::fields<note>& all) {
    all.name("note").template field<&note::text>("text");
    if constexpr (Version == 1)
      all.template transient<&note::stars>();
    else
      all.template field<&note::stars>("stars").since(2);
  }
};

enum class action : uint8_t {
  set,
  erase,
  push,
  pop_front,
  pop_back,
  tag,
  clear,
  reset,
  vanish,
  refuse,
  fail
};
using step = std::tuple<action, int32_t, std::string>;
/// Some elements of the map, and the whole list.
using contents = std::pair<std::vector<std::pair<int32_t, std::string>>, std::vector<std::string>>;

/// Version 2 adds a field to the elements, and an index.
template <int Version>
struct binder {
  std::set<std::string> tags;
  caucus::stored_map<int32_t, note<Version>> notes;
  caucus::stored_list<std::string> queue;

  void take_step(caucus::call& call, const step& x) {
    const auto& [what, key, text] = x;
    if (what == action::set)
      notes.set(key, {text, 5});
    else if (what == action::erase)
      notes.erase(key);
    else if (what == action::push)
      queue.push_back(text);
    else if (what == action::pop_front && !queue.empty())
      queue.pop_front();
    else if (what == action::pop_back && !queue.empty())
      queue.pop_back();
    else if (what == action::tag && tags.erase(text) == 0)
      tags.insert(text);
    else if (what == action::clear)
      notes.clear();
    else if (what == action::reset)
      *this = {};
    else if (what == action::vanish)
      call.erase();
    else if (what == action::fail)
      throw std::runtime_error{"on request"};
  }
  caucus::reply<contents> run(caucus::call& call, const std::vector<step>& steps, int32_t lowest) {
    for (const auto& x : steps) {
      if (std::get<action>(x) == action::refuse)
        return caucus::refusal{"on_request"};
      take_step(call, x);
    }
    return read(lowest, 5);
  }
  void fill(int32_t first, int32_t count, uint32_t bytes) {
    for (auto key = first; key < first + count; ++key)
      notes.set(key, {std::string(bytes, 'x')});
  }
  contents read(int32_t lowest, int32_t limit) const {
    contents found{{}, queue.first(1000)};
    for (const auto& [key, value] :
         notes.range(lowest, lowest + 2 * limit, static_cast<size_t>(limit)))
      found.first.emplace_back(key, value.text);
    return found;
  }
  uint64_t size() const { return notes.size(); }
  std::set<std::string> checked_tags() const {
    if (tags.contains("poison"))
      throw std::runtime_error{"on request"};
    return tags;
  }

  static void define(caucus::kind<binder>& kind) {
    kind.name("binder").template field<&binder::tags>("tags");
    kind.template field<&binder::notes>("notes").template field<&binder::queue>("queue");
    kind.template index<&binder::checked_tags>("tag").allow_owner();
    if constexpr (Version == 2)
      kind.template index<&binder::size>("size");
    kind.template message<&binder::run>("run");
    kind.template message<&binder::fill>("fill");
    kind.template message<&binder::read>("read").expose();
    kind.template message<&binder::size>("size").allow_users();
  }
};

} // namespace data_test
