#include "actors/replicated/machine/group_snapshot.hpp"

#include "actors/interfaces/machine_image.hpp"
#include "actors/modules/common/hashing_sink.hpp"
#include "actors/modules/states/single_state.hpp"
#include "actors/modules/states/state_view.hpp"
#include "actors/replicated/machine/snapshot_sections.hpp"
#include "caucus/first_snapshot.hpp"

namespace caucus {

namespace {

// The head's last number is the size of the effects, which follow it. Its highest bits announce
// sections between those and the state.
constexpr uint64_t has_records_flag = uint64_t{1} << 63;
constexpr uint64_t has_version_flag = uint64_t{1} << 62;
constexpr uint64_t has_layout_flag = uint64_t{1} << 61;

std::string encode_group_head(const apply_context& last, const outbox& waiting, uint64_t flags) {
  const auto effects = messaging::encode(waiting);
  return messaging::encode(last.index.value(), last.term.value(), last.wall_ns,
                           uint64_t{effects.size() | flags})
         + effects;
}

template <class T>
result<T> decode_part(const result<std::string>& bytes, const char* failure) {
  if (!bytes)
    return bytes.reason();
  auto value = messaging::try_decode<T>(*bytes);
  if (!value)
    return error{errc::malformed, failure};
  return *std::move(value);
}

} // namespace

uint64_t digest_of_group(const machine_parts& parts) {
  hashing_sink hash;
  static_cast<void>(hash.take(messaging::encode(parts.effects->head.waiting)));
  parts.single->write(hash);
  return hash.hash() + (has_records_section(parts) ? digest_of_records(parts) : 0);
}

std::unique_ptr<snapshot_view> take_group_view(const machine_parts& parts) {
  const auto& context = parts.context;
  auto records = has_records_section(parts) ? take_records_view(parts) : nullptr;
  auto head =
    encode_group_head(context.now, parts.effects->head.waiting,
                      (records ? has_records_flag : 0) | (context.terms ? has_version_flag : 0)
                        | (context.layout ? has_layout_flag : 0));
  if (context.terms)
    head += encode_section(messaging::encode(context.terms->record));
  if (context.layout)
    head += encode_section(save_layout(parts));
  return join_views(std::move(head), std::move(records), parts.single->take_view());
}

result<void> restore_group(machine_parts& parts, snapshot_source& from) {
  using upgrades::version_record;
  std::array<uint64_t, 4> head{};
  if (auto done = read_exactly(from, std::as_writable_bytes(std::span{head})); !done)
    return done;
  const auto [index, term, wall_ns, size_and_flags] = head;
  auto waiting = decode_part<outbox>(
    read_bytes(from, size_and_flags & ~(has_records_flag | has_version_flag | has_layout_flag)),
    "its effects don't decode");
  if (!waiting)
    return waiting.reason();
  const auto version =
    (size_and_flags & has_version_flag) != 0
      ? decode_part<version_record>(read_section(from), "its program's version doesn't decode")
      : version_record{};
  if (auto done = version ? parts.versions->restore_version(*version) : version.reason(); !done)
    return done;
  const auto layout = (size_and_flags & has_layout_flag) != 0 ? read_section(from) : std::string{};
  if (auto done = layout ? restore_layout(parts, *layout) : layout.reason(); !done)
    return done;
  if ((size_and_flags & has_records_flag) == 0)
    clear_records(parts);
  else if (auto done = restore_records(parts, from); !done)
    return done;
  parts.effects->head.waiting = *std::move(waiting);
  parts.context.now = {index_t{index}, term_t{term}, static_cast<int64_t>(wall_ns)};
  return parts.single->restore(from);
}

result<void> write_first_snapshot(state_operations operations, std::shared_ptr<void> state,
                                  raft::entry_id last, snapshot_sink& into) {
  raft::session_table sessions;
  sessions.judge({.id = last, .body = {.kind = raft::entry_kind::no_op}});
  return machine_image{sessions.save(),
                       join_views(encode_group_head({}, {}, 0),
                                  modules::take_state_view(operations, state.get(), nullptr))}
    .write(into);
}

} // namespace caucus
