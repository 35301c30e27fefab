#include "backup_command.hpp"

#include "ask_once.hpp"
#include "count_payloads.hpp"
#include "single_commands.hpp"
#include "status_text.hpp"

#include "apps/counter/fail.hpp"
#include "apps/serving/remove_at_signal.hpp"
#include "persistence/snapshots/backup_file.hpp"

#include <caucus/backup.hpp>

namespace counter {

namespace {

caucus::outcome ask(waiting_client& client, decltype(ask_group::what) what) {
  return client.ask<caucus::outcome>([&](auto deadline, auto done) {
    return ask_group{std::move(what), deadline, std::move(done)};
  });
}

/// The given options with one node only; nothing if none answers that can help.
std::optional<client_options> choose_node(client_options options) {
  auto asking = options;
  asking.timeout = std::min(asking.timeout, asking.try_timeout);
  auto told = ask_statuses(asking);
  std::optional<size_t> chosen;
  for (size_t i = 0; i < told.size(); ++i) {
    if (!told[i] || told[i]->role == "quarantined" || told[i]->role == "outsider")
      continue; // One that only waits for others says best what it waits for.
    if (!chosen || told[i]->role == "leader")
      chosen = i;
  }
  if (!chosen)
    return std::nullopt;
  options.nodes = {options.nodes[*chosen]};
  return options;
}

std::string reason_of(const caucus::outcome& told) {
  std::string reason{to_string(told.reason)};
  return told.detail.empty() ? reason : reason + ": " + told.detail;
}

/// Nothing that these commands ask changes the state, so that they have failed or not.
int fail_without_node() {
  return fail_with("no usable node in --nodes: each is silent, quarantined or not a member");
}

std::string to_table(const std::string& path, const caucus::backup_info& x) {
  std::string members;
  for (auto& [id, address] : x.members)
    members += (members.empty() ? "" : ",") + std::to_string(id.value()) + "=" + to_string(address);
  return aligned(
    {{"INDEX", "TERM", "CLUSTER", "GROUP", "BACKUP", "BYTES", "MEMBERS", "FILE"},
     {std::to_string(x.index.value()), std::to_string(x.term.value()), hex(x.cluster.value()),
      x.group_name.empty() ? hex(x.group.value()) : x.group_name, hex(x.id),
      std::to_string(x.file_bytes), members, path}});
}

} // namespace

int run_snapshot(const client_options& options) {
  auto chosen = choose_node(options);
  if (!chosen)
    return fail_without_node();
  waiting_client node{*chosen};
  auto told = ask(node, caucus::take_snapshot{});
  if (told.kind != caucus::outcome_kind::committed)
    return fail_with(reason_of(told));
  std::cout << aligned({{"INDEX", "SIZE", "NODE"},
                        {std::to_string(told.index), told.detail, to_string(chosen->nodes[0])}});
  return 0;
}

int run_backup(const client_options& options, const std::string& path, bool may_replace) {
  auto chosen = choose_node(options);
  if (!chosen)
    return fail_without_node();
  waiting_client node{*chosen};
  // Whoever is asked has all that was acknowledged once it has answered this; without a leader it
  // can't.
  caucus::query newest;
  newest.payload = get_payload();
  if (auto told = ask(node, std::move(newest)); told.kind != caucus::outcome_kind::committed)
    return fail_with("no backup: " + to_string(chosen->nodes[0])
                     + " can't confirm now that it has all acknowledged commands: "
                     + reason_of(told));
  auto taken = ask(node, caucus::take_snapshot{});
  if (taken.kind != caucus::outcome_kind::committed)
    return fail_with(reason_of(taken));
  serving::remove_at_signal(caucus::persistence::backup_file::temporary_of(path));
  auto written = caucus::write_backup(
    path, may_replace, [&](uint64_t offset) -> caucus::result<caucus::shared_bytes> {
      auto told = ask(node, caucus::read_snapshot{taken.index, offset});
      if (told.kind != caucus::outcome_kind::committed)
        return caucus::error{told.reason, reason_of(told)};
      return std::move(told.reply);
    });
  if (!written)
    return fail_with(written.reason().what);
  std::cout << to_table(path, *written);
  return 0;
}

} // namespace counter
