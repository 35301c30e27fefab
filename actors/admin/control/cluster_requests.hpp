#pragma once

// What the HTTP requests for the catalog have in common.

#include "actors/admin/control/refused_request.hpp"
#include "actors/cluster/interfaces.hpp"

#include <array>
#include <charconv>

namespace caucus {

/// Of the path `ROOT/WHAT/VERB`.
template <class Verb, size_t Count>
std::optional<std::pair<std::string_view, Verb>>
match_verb(std::string_view path, std::string_view root,
           const std::array<std::pair<std::string_view, Verb>, Count>& verbs) {
  const auto slash = path.find('/', root.size());
  for (const auto& [word, verb] : verbs)
    if (path.starts_with(root) && slash != std::string_view::npos && path.substr(slash + 1) == word)
      return std::pair{path.substr(root.size(), slash - root.size()), verb};
  return std::nullopt;
}

/// 0 if it is none.
inline uint64_t whole_number(std::string_view text) {
  uint64_t number = 0;
  return std::from_chars(text.data(), text.data() + text.size(), number).ptr
             == text.data() + text.size()
           ? number
           : 0;
}

inline http::response refused_by_cluster(const error& why) {
  const bool is_wrong = why.code == errc::invalid_argument || why.code == errc::invalid_option;
  return is_wrong ? refused_request(400, why) : refused_request(refusal(why.code, why.what));
}

inline cluster::callback<uint64_t> answering_with(const http::exchange_ptr& x,
                                                  std::function<std::string()> body) {
  return [x, body = std::move(body)](const result<uint64_t>& done) {
    x->answer(done ? json_answer(body()) : refused_by_cluster(done.reason()));
  };
}

} // namespace caucus
