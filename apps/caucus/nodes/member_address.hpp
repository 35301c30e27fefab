#pragma once

#include "apps/serving/whole_number.hpp"
#include "base/endpoint.hpp"

namespace caucus_tool {

/// A node's id and address, written as in `--members`: `ID=HOST:PORT`.
struct member_address {
  uint64_t id = 0;
  caucus::endpoint address;

  static caucus::result<member_address> parse(std::string_view text) {
    const auto equals = std::min(text.find('='), text.size());
    const auto id = serving::parse_whole_number<uint64_t>(text.substr(0, equals)).value_or(0);
    auto address = caucus::parse_endpoint(text.substr(std::min(equals + 1, text.size())));
    if (id == 0 || !address || address->port == 0)
      return caucus::error{caucus::errc::invalid_argument, "'" + std::string{text}
                                                             + "' is not a member; expected "
                                                               "ID=HOST:PORT"};
    return member_address{id, caucus::or_loopback(*std::move(address))};
  }
};

} // namespace caucus_tool
