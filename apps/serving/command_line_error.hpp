#pragma once

#include "base/printable.hpp"
#include "base/secret_text.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <string>

namespace serving {

/// What is wrong with the words that `command` has left over; empty if there are none. An argument
/// isn't quoted, because it may be a password.
inline std::string describe_unknown_word(const CLI::App& command) {
  const auto words = command.get_allow_extras() ? std::vector<std::string>{} : command.remaining();
  const bool lacks_subcommand =
    command.get_subcommands().empty()
    && !command.get_subcommands([](const CLI::App*) { return true; }).empty();
  if (lacks_subcommand && !words.empty() && !words.front().starts_with('-'))
    return caucus::looks_like_name(words.front()) ? "there is no command " + words.front()
                                                  : "there is no such command";
  const auto option = std::ranges::find_if(words, [](const std::string& word) {
    return word.starts_with('-') && word != "-" && word != "--";
  });
  if (option != words.end())
    return "there is no option " + caucus::shown_word(*option);
  return words.empty() ? "" : "there are too many arguments";
}

/// One line about a command line that `app` has refused. An unknown option goes before the parser's
/// own complaint, which may quote that option's value as a wrong argument.
inline std::string describe_command_line_error(const CLI::App& app, const CLI::ParseError& error) {
  auto text = describe_unknown_word(app);
  auto path = app.get_name();
  for (const auto* command = &app; text.empty() && !command->get_subcommands().empty();) {
    command = command->get_subcommands().front();
    path += ' ' + command->get_name();
    text = describe_unknown_word(*command);
  }
  if (text.empty())
    text = error.what();
  return caucus::printable(caucus::without_secrets(text.substr(0, text.find('\n')))) + " (see "
         + path + " --help)";
}

} // namespace serving
