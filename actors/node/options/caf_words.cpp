#include "actors/node/options/caf_words.hpp"

#include "actors/node/options/list_options.hpp"
#include "base/secret_text.hpp"

#include <algorithm>
#include <array>
#include <optional>

namespace caucus {

namespace {

using namespace std::string_view_literals;

constexpr std::array words_for_on{"true"sv, "1"sv};
constexpr std::array words_for_off{"false"sv, "0"sv};
constexpr std::array words_for_neither{"yes"sv,  "no"sv,    "on"sv,   "off"sv,
                                       "True"sv, "False"sv, "TRUE"sv, "FALSE"sv};

template <class List>
bool is_among(const List& list, std::string_view word) {
  return std::find(list.begin(), list.end(), word) != list.end();
}

/// Whether the next word can only be what the switch before it is set to.
bool is_for_switch(std::string_view word) {
  return is_among(words_for_on, word) || is_among(words_for_off, word)
         || is_among(words_for_neither, word);
}

std::string qualified_name(const caf::config_option& option) {
  const auto category = option.category();
  const auto name = option.long_name();
  return std::string{category.data(), category.size()} + "."
         + std::string{name.data(), name.size()};
}

/// `name` has its dashes. The error quotes no value, because one may be a secret.
result<void> add_option_value(std::vector<std::string>& words, const std::string& name,
                              const std::string& value,
                              const std::function<bool(const std::string&)>& is_single) {
  const auto word = name + "=" + value;
  const auto earlier =
    std::ranges::find_if(words, [&](const std::string& x) { return x.starts_with(name + "="); });
  const bool differs = earlier != words.end() && *earlier != word;
  if (earlier != words.end() && is_among(list_options, name.substr(2)))
    earlier->append(differs && !value.empty() ? "," + value : "");
  else if (differs && is_single(name.substr(2)))
    return error{errc::invalid_option,
                 name + " is given twice, with different values: leave one of them out"};
  else
    words.push_back(word);
  return {};
}

} // namespace

result<caf_words> caf_words::read(const caf::config_option_set& options,
                                  const std::vector<std::string>& given,
                                  const std::function<bool(const std::string&)>& is_single) {
  caf_words read;
  size_t i = 0;
  for (; i < given.size() && given[i].size() > 1 && given[i][0] == '-' && given[i] != "--"; ++i) {
    const auto& word = given[i];
    const auto equals = std::min(word.find('='), word.size());
    const auto name = word.substr(0, equals);
    const bool is_long = word.starts_with("--");
    const auto* option = is_long ? options.cli_long_name_lookup(name.substr(2))
                                 : options.cli_short_name_lookup(word[1]);
    const bool has_next = i + 1 < given.size();
    if (option == nullptr) // CAF's own error would quote the value.
      return error{errc::invalid_option, "there is no option " + shown_word(word) + "; see --help"};
    if (!is_long) {
      read.words.push_back(word);
      if (word.size() == 2 && !option->is_flag() && has_next)
        read.words.push_back(given[++i]);
      continue;
    }
    auto value = equals < word.size() ? std::optional{word.substr(equals + 1)} : std::nullopt;
    if (!value && has_next
        && (option->is_flag() ? is_for_switch(given[i + 1]) : !given[i + 1].starts_with("--")))
      value = given[++i];
    if (!option->is_flag()) {
      if (!value)
        read.words.push_back(name);
      else if (auto added = add_option_value(read.words, name, *value, is_single); !added)
        return added.reason();
      continue;
    }
    if (value && !is_among(words_for_on, *value) && !is_among(words_for_off, *value))
      return error{errc::invalid_option,
                   name + " is a switch: true or false, not '" + *value + "'"};
    // The last one counts.
    std::erase(read.off, qualified_name(*option));
    std::erase(read.words, name);
    if (value && is_among(words_for_off, *value))
      read.off.push_back(qualified_name(*option));
    else
      read.words.push_back(name);
  }
  // From here on CAF leaves all words to the program; ours are no other's.
  for (auto rest = i; rest < given.size() && given[rest] != "--"; ++rest)
    if (rest > i && given[rest].starts_with("--caucus."))
      return error{errc::invalid_option, shown_word(given[rest]) + " has to stand before argument "
                                           + std::to_string(i + 1)
                                           + ", which is no option: what follows that is ignored"};
  read.words.insert(read.words.end(), given.begin() + static_cast<ptrdiff_t>(i), given.end());
  return read;
}

} // namespace caucus
