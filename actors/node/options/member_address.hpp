#pragma once

#include "base/endpoint.hpp"
#include "base/ids.hpp"

#include <map>
#include <optional>
#include <string>

namespace caucus {

/// Why a member's address can't be right, in words that begin with whose it is.
struct member_address_fault {
  node_id member;
  std::string what;
};

/// Gives addresses such as `:8081` the host 127.0.0.1, if all members are on this machine. Beside
/// other machines they stay as they are, and `find_address_fault` refuses them.
void complete_local_addresses(std::map<node_id, endpoint>& members);

/// The first of the list that nobody could reach, or that two share.
std::optional<member_address_fault> find_address_fault(const std::map<node_id, endpoint>& members);

} // namespace caucus
