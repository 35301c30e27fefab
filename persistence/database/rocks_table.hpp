#pragma once

#include "persistence/database/rocks_generation.hpp"

namespace caucus::persistence {

/// Takes over one use of the table with this number.
std::shared_ptr<database_table> make_rocks_table(std::shared_ptr<rocks_generation> in,
                                                 uint64_t number);

} // namespace caucus::persistence
