#include "persistence/log/recalled_entries.hpp"

#include "membership/configuration_codec.hpp"

namespace caucus::persistence {

result<void> read_entries_of(recovered_group& group, log_reader& from) {
  constexpr size_t bytes_at_a_time = size_t{1} << 20;
  group.configurations.clear();
  for (auto next = group.begins_after.last.index + 1; next <= group.last;) {
    const auto entries = from.read(group.descriptor.group, next, group.last, bytes_at_a_time);
    if (!entries)
      return entries.reason();
    for (const auto& x : *entries) {
      if (x->body.kind != raft::entry_kind::configuration)
        continue;
      auto members = membership::decode_payload(x->body.payload.span());
      if (!members)
        return error{errc::wal_corrupt, "the configuration of entry "
                                          + std::to_string(x->id.index.value())
                                          + " doesn't decode"};
      group.configurations.push_back(
        {x->id.index, std::make_shared<const membership::configuration>(*std::move(members))});
    }
    group.tail = {entries->back()};
    next = entries->back()->id.index + 1;
  }
  return {};
}

} // namespace caucus::persistence
