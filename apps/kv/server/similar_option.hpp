#pragma once

#include <CLI/CLI.hpp>

#include <string>
#include <string_view>

namespace kv {

/// The option of `app` of which `argument` may be a misspelling; empty if none is close.
std::string similar_option(const CLI::App& app, std::string_view argument);

} // namespace kv
