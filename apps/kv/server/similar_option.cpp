#include "apps/kv/server/similar_option.hpp"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

namespace kv {

namespace {

/// The number of letters to insert, delete or replace to turn `a` into `b`.
size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), size_t{0});
  for (size_t i = 0; i < a.size(); ++i) {
    auto diagonal = std::exchange(row[0], i + 1);
    for (size_t j = 0; j < b.size(); ++j)
      diagonal = std::exchange(
        row[j + 1], std::min({row[j] + 1, row[j + 1] + 1, diagonal + (a[i] == b[j] ? 0U : 1U)}));
  }
  return row.back();
}

} // namespace

std::string similar_option(const CLI::App& app, std::string_view argument) {
  argument = argument.substr(0, argument.find('='));
  for (const auto* option : app.get_options())
    if (auto name = option->get_name(); edit_distance(name, argument) <= 2)
      return name;
  return {};
}

} // namespace kv
