#include "actors/replicated/machine/snapshot_sections.hpp"

#include "actors/modules/outside_calls/outside_calls.hpp"
#include "actors/modules/timers/timers.hpp"

namespace caucus {

namespace {

constexpr uint32_t first_messages_version = 1;
/// Written only if there are timers, paused actors or congested queues.
constexpr uint32_t extended_messages_version = 2;
/// Written only if the group has made an outside call.
constexpr uint32_t calling_messages_version = 3;

class joined_view final : public snapshot_view {
public:
  joined_view(std::string head, std::unique_ptr<snapshot_view> first,
              std::unique_ptr<snapshot_view> second)
    : head_{std::move(head)}, rest_{std::move(first), std::move(second)} {}

  result<void> write(snapshot_sink& into) const override {
    auto written = into.write(std::as_bytes(std::span{head_}));
    for (const auto& view : rest_)
      if (written && view)
        written = view->write(into);
    return written;
  }

private:
  std::string head_;
  std::array<std::unique_ptr<snapshot_view>, 2> rest_;
};

/// As it is read. The initial values are those of a group without messages.
struct messages_head {
  std::string queues{};
  std::map<uint64_t, int64_t> holds{};
  modules::dead_letters::counters dead_letters{};
  bool has_received = false;
  uint64_t timers = 0;
  messaging::paused_actors::queue_map paused{};
  std::string lanes{};
  std::string calls{};
};

bool load_messages_head(machine_parts& parts, messages_head head) {
  auto& mail = parts.mail->head;
  mail.holds = std::move(head.holds);
  mail.has_received = head.has_received;
  parts.dead_letters->head = head.dead_letters;
  parts.timers->table.restore(head.timers);
  parts.pauses->queues().restore(std::move(head.paused));
  return parts.outside_calls->table.load(head.calls) && mail.outgoing.load(head.queues, head.lanes);
}

} // namespace

std::string encode_section(std::string_view bytes) {
  return messaging::encode(uint64_t{bytes.size()}).append(bytes);
}

result<std::string> read_section(snapshot_source& from) {
  uint64_t size = 0;
  if (auto done = read_exactly(from, std::as_writable_bytes(std::span{&size, 1})); !done)
    return done.reason();
  return read_bytes(from, size);
}

result<std::string> read_bytes(snapshot_source& from, uint64_t size) {
  constexpr uint64_t piece = uint64_t{1} << 20;
  std::string bytes;
  while (bytes.size() < size) {
    const auto before = bytes.size();
    bytes.resize(before + std::min(piece, size - before));
    if (auto done = read_exactly(from, std::as_writable_bytes(std::span{bytes}).subspan(before));
        !done)
      return done.reason();
  }
  return bytes;
}

std::unique_ptr<snapshot_view> join_views(std::string head, std::unique_ptr<snapshot_view> first,
                                          std::unique_ptr<snapshot_view> second) {
  return std::make_unique<joined_view>(std::move(head), std::move(first), std::move(second));
}

std::string save_layout(const machine_parts& parts) {
  const auto& layout = parts.context.layout;
  const auto& trace = *parts.trace;
  return layout ? messaging::encode(*layout, trace.value.hash, trace.value.is_comparable,
                                    trace.untraced_commands)
                : "";
}

result<void> restore_layout(machine_parts& parts, std::string_view saved) {
  auto& trace = *parts.trace;
  parts.context.layout.reset();
  trace.reset();
  if (saved.empty())
    return {};
  std::string layout;
  if (!parts.context.terms
      || archive_reader{saved}(layout, trace.value.hash, trace.value.is_comparable,
                               trace.untraced_commands))
    return error{errc::malformed, "its layout doesn't decode"};
  return parts.versions->restore_layout(std::move(layout));
}

std::string save_messages_head(const machine_parts& parts) {
  using messaging::encode;
  const auto& mail = parts.mail->head;
  const auto& letters = parts.dead_letters->head;
  const auto& calls = parts.outside_calls->table;
  const auto& paused = parts.pauses->queues().all();
  const auto timers = parts.timers->table.size();
  const auto lanes = mail.outgoing.save_lanes();
  const bool is_extended = timers != 0 || !paused.empty() || !lanes.empty() || calls.was_used();
  const auto version = calls.was_used() ? calling_messages_version
                       : is_extended    ? extended_messages_version
                                        : first_messages_version;
  return encode(version, mail.outgoing.save(), mail.holds, letters.last_id, letters.size,
                mail.has_received)
         + (is_extended ? encode(timers, paused, lanes) : "")
         + (calls.was_used() ? encode(calls.save()) : "");
}

bool has_records_section(const machine_parts& parts) {
  const auto& mail = parts.mail->head;
  return parts.context.shard || parts.context.table.size() != 0 || !mail.holds.empty()
         || mail.has_received || mail.outgoing.was_used() || parts.dead_letters->head.last_id != 0
         || !parts.pauses->queues().all().empty() || parts.outside_calls->table.was_used();
}

uint64_t digest_of_records(const machine_parts& parts) {
  return rng::mix(parts.context.table.digest()) + records::digest_of("", save_messages_head(parts));
}

std::unique_ptr<snapshot_view> take_records_view(const machine_parts& parts) {
  return join_views(encode_section(save_messages_head(parts)), parts.context.table.take_view());
}

result<void> restore_messages_head(machine_parts& parts, std::string_view saved) {
  uint32_t version = 0;
  messages_head head;
  archive_reader reader{saved};
  if (reader(version) || version == 0 || version > calling_messages_version)
    return error{errc::version_mismatch, "a newer release of Caucus has written its messages"};
  if (reader(head.queues, head.holds, head.dead_letters.last_id, head.dead_letters.size,
             head.has_received)
      || (version >= extended_messages_version && reader(head.timers, head.paused, head.lanes))
      || (version >= calling_messages_version && reader(head.calls)) || !reader.at_end()
      || !load_messages_head(parts, std::move(head)))
    return error{errc::malformed, "its messages don't decode"};
  return {};
}

result<void> restore_records(machine_parts& parts, snapshot_source& from,
                             const records::record_table::record_visitor& visit) {
  const auto head = read_section(from);
  if (auto done = head ? restore_messages_head(parts, *head) : head.reason(); !done)
    return done;
  return parts.context.table.restore(from, visit);
}

void clear_records(machine_parts& parts) {
  load_messages_head(parts, {});
  parts.context.table.clear();
}

} // namespace caucus
