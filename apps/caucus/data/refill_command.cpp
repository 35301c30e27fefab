#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/data/kind_pages.hpp"

#include <iostream>

namespace caucus_tool {

int run_refill_indexes(const cluster_options& options) {
  const auto answer = kind_pages{options, 3}.fetch("refill-indexes", "{}", "is_filling").end;
  std::cout << (options.as_json
                  ? answer.dump()
                  : "The indexes are being filled anew. Searches fail until that is done.")
            << '\n';
  return 0;
}

} // namespace caucus_tool
