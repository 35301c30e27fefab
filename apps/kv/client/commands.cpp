#include "apps/kv/client/commands.hpp"

#include "apps/kv/client/http_client.hpp"
#include "apps/kv/etcd/json_fields.hpp"
#include "apps/kv/etcd/refusal.hpp"
#include "apps/kv/fail.hpp"
#include "apps/serving/remove_at_signal.hpp"
#include "apps/serving/text_table.hpp"
#include "base/base64.hpp"
#include "persistence/snapshots/backup_file.hpp"

#include <caucus/backup.hpp>

#include <iostream>
#include <thread>

namespace kv {

namespace {

constexpr int unknown_status = 3;

std::string base64(std::string_view bytes) {
  std::string text;
  caucus::append_base64(text, bytes);
  return text;
}

std::string bytes_of(const json& from, const char* field) {
  return from.contains(field) ? caucus::from_base64(from[field].get<std::string>()).value_or("")
                              : "";
}

/// 64-bit numbers are texts; 0 is left out.
std::string number_of(const json& from, const char* field) { return from.value(field, "0"); }

/// Nothing that a terminal would act on.
std::string printable(const std::string& x) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (const char c : x) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < ' ' || byte == 0x7f)
      text += {'\\', 'x', digits[byte >> 4], digits[byte & 15]};
    else
      text += c;
  }
  return text;
}

/// A text, or what stands for it where JSON can't have it.
void put_bytes(json& to, const std::string& name, const std::string& bytes) {
  if (is_text(bytes))
    to[name] = bytes;
  else
    to[name + "_base64"] = base64(bytes);
}

json described(const json& record) {
  json x;
  put_bytes(x, "key", bytes_of(record, "key"));
  put_bytes(x, "value", bytes_of(record, "value"));
  for (const auto& [name, field] : {std::pair{"revision", "mod_revision"},
                                    {"created", "create_revision"},
                                    {"version", "version"},
                                    {"lease", "lease"}})
    x[name] = std::stoll(number_of(record, field));
  return x;
}

/// The fields that say which keys are meant.
json keys_of(const std::string& key, bool is_prefix) {
  json x{{"key", base64(key)}};
  if (!is_prefix)
    return x;
  auto end = key;
  while (!end.empty() && end.back() == '\xff')
    end.pop_back();
  if (end.empty())
    end.assign(1, '\0'); // No limit.
  else
    ++end.back();
  x["range_end"] = base64(end);
  if (key.empty())
    x["key"] = base64(std::string_view{"\0", 1});
  return x;
}

/// What etcd's clients compare, as people want to read it.
std::string plain_words(const std::string& why) {
  if (why == no_leader.text)
    return "no leader: a majority of the nodes must run and reach each other; nothing has happened";
  if (why == timed_out.text)
    return "no answer in time: it may have happened, or may still happen";
  if (why == refusal_of(fault::no_space).text)
    return "the store is full: delete keys, or raise the limit with serve --space-mib";
  if (why == refusal_of(fault::key_missing).text)
    return "the key is empty";
  return why;
}

/// Says why an answer has no result. @returns the exit status.
int report_failure(unsigned status, const json& answer, bool is_read) {
  const auto found = answer.find("error");
  const auto why = found != answer.end() && found->is_string() ? found->get<std::string>() : "";
  const auto named = "status " + std::to_string(status);
  // Only the store's refusals have a code. A proxy may have passed the request on before it failed.
  if (!is_read && status >= 500 && !answer.contains("code")) {
    fail(named + ": it may have happened, or may still happen");
    return unknown_status;
  }
  if (why.empty())
    return fail(status < 500 ? named + ": is that a node's port for HTTP clients?" : named);
  fail(plain_words(why));
  return !is_read && why == timed_out.text ? unknown_status : 1;
}

/// Asks, and hands the answer to `use`; or says why there is none.
template <class Use>
int ask(const client_options& options, const char* path, const json& body, bool is_read,
        const Use& use) {
  http_client client{options.nodes, options.timeout};
  try {
    const auto answer = client.ask("POST", path, body.dump(), is_read);
    const auto read = json::parse(answer.body, nullptr, false);
    if (answer.status == 200 && read.is_object())
      return use(read);
    return report_failure(answer.status, read, is_read);
  } catch (const no_answer& problem) {
    fail(problem.what());
    return problem.is_unknown ? unknown_status : 1;
  }
}

std::string mib(const json& bytes) { return std::to_string(bytes.get<uint64_t>() >> 20); }

std::string revision_of(const json& answer) { return number_of(answer["header"], "revision"); }

} // namespace

int run_put(const client_options& options, const std::string& key, const std::string& value) {
  return ask(options, "/v3/kv/put", {{"key", base64(key)}, {"value", base64(value)}}, false,
             [&](const json& done) {
               if (options.as_json)
                 std::cout << R"({"revision":)" << revision_of(done) << "}\n";
               else
                 std::cout << "revision " << revision_of(done) << '\n';
               return 0;
             });
}

int run_get(const client_options& options, const std::string& key) {
  return ask(
    options, "/v3/kv/range", keys_of(key, options.is_prefix), true, [&](const json& found) {
      if (!found.contains("kvs"))
        return options.is_prefix ? 0 : fail("there is no such key");
      if (options.is_raw) {
        for (const auto& x : found["kvs"])
          std::cout << bytes_of(x, "value");
        return 0;
      }
      serving::table lines{{"REVISION", "VERSION", "KEY", "VALUE"}};
      for (const auto& x : found["kvs"])
        if (options.as_json)
          std::cout << described(x).dump() << '\n';
        else
          lines.push_back({number_of(x, "mod_revision"), number_of(x, "version"),
                           printable(bytes_of(x, "key")), printable(bytes_of(x, "value"))});
      if (!options.as_json)
        std::cout << serving::aligned(lines);
      return 0;
    });
}

int run_delete(const client_options& options, const std::string& key) {
  return ask(
    options, "/v3/kv/deleterange", keys_of(key, options.is_prefix), false, [&](const json& done) {
      const auto count = number_of(done, "deleted");
      if (options.as_json)
        std::cout << R"({"deleted":)" << count << R"(,"revision":)" << revision_of(done) << "}\n";
      else
        std::cout << count << " deleted\n";
      return 0;
    });
}

int run_watch(const client_options& options, const std::string& key, int64_t revision) {
  auto wanted = keys_of(key, options.is_prefix);
  wanted["progress_notify"] = true; // So that a key that never changes can be resumed.
  http_client client{options.nodes, options.timeout};
  std::string over; ///< Why no other node can go on.
  const auto print = [&](const json& event) {
    const auto& record = event["kv"];
    const bool is_deleted = event.value("type", "") == "DELETE";
    revision = std::stoll(number_of(record, "mod_revision")) + 1;
    if (options.as_json) {
      auto line = described(record);
      line["deleted"] = is_deleted;
      std::cout << line.dump() << std::endl;
    } else {
      std::cout << number_of(record, "mod_revision") << (is_deleted ? " deleted " : " put ")
                << printable(bytes_of(record, "key"))
                << (is_deleted ? "" : " " + printable(bytes_of(record, "value"))) << std::endl;
    }
  };
  bool is_heard = false; ///< By the node that is asked now.
  const auto on_line = [&](std::string_view line) {
    const auto read = json::parse(line, nullptr, false);
    if (!read.is_object()) // A proxy's error page.
      return true;
    is_heard = true;
    const auto result = read.value("result", json::object());
    const bool is_progress =
      !result.contains("events") && !result.contains("created") && !result.contains("canceled");
    if (result.contains("header")
        && (revision == 0 || is_progress)) // Where another node would begin.
      revision = std::max<int64_t>(revision, std::stoll(revision_of(result)) + 1);
    for (const auto& event : result.value("events", json::array()))
      print(event);
    if (result.value("canceled", false))
      over = "changes before revision " + number_of(result, "compact_revision") + " are forgotten";
    return over.empty();
  };
  auto lost = std::chrono::steady_clock::now();
  while (over.empty()) {
    wanted["start_revision"] = std::to_string(revision);
    try {
      client.listen("/v3/watch", json{{"create_request", wanted}}.dump(), on_line);
    } catch (const no_answer& problem) { // The next node goes on.
      if (std::exchange(is_heard, false))
        lost = std::chrono::steady_clock::now();
      if (std::chrono::steady_clock::now() - lost > options.timeout)
        return fail(problem.what());
      std::this_thread::sleep_for(std::chrono::milliseconds{100});
    }
  }
  return fail(over);
}

int run_status(const client_options& options) {
  serving::table lines{{"ADDRESS", "NODE", "LEADER", "TERM", "COMMIT", "REVISION", "MIB", "OF"}};
  bool is_reached = false;
  for (const auto& node : options.nodes) {
    http_client client{{node}, options.timeout};
    json line{{"address", to_string(node)}};
    try {
      const auto told =
        json::parse(client.ask("POST", "/v3/maintenance/status", "{}", true).body, nullptr, false);
      if (!told.is_object() || !told.contains("header"))
        throw no_answer{"it answers something else", false};
      is_reached = true;
      const auto& header = told["header"];
      for (const auto& [name, value] : {std::pair{"node", number_of(header, "member_id")},
                                        {"leader", number_of(told, "leader")},
                                        {"term", number_of(header, "raft_term")},
                                        {"commit", number_of(told, "raftIndex")},
                                        {"revision", number_of(header, "revision")},
                                        {"bytes", number_of(told, "dbSizeInUse")},
                                        {"bytes_max", number_of(told, "dbSizeQuota")}})
        line[name] = std::stoull(value);
      lines.push_back({to_string(node), line["node"].dump(),
                       line["leader"] == 0 ? "none" : line["leader"].dump(), line["term"].dump(),
                       line["commit"].dump(), line["revision"].dump(), mib(line["bytes"]),
                       mib(line["bytes_max"])});
    } catch (const no_answer& problem) {
      line["problem"] = problem.what();
      lines.push_back({to_string(node), "?", problem.what()});
    }
    if (options.as_json)
      std::cout << to_text(line) << '\n';
  }
  if (!options.as_json)
    std::cout << serving::aligned(lines);
  return is_reached ? 0 : 1;
}

int run_snapshot(const client_options& options) {
  return ask(options, "/v1/snapshot", json::object(), true, [](const json& made) {
    std::cout << "index " << made["index"] << ", " << made["detail"].get<std::string>() << '\n';
    return 0;
  });
}

int run_backup(const client_options& options, const std::string& path, bool may_replace) {
  http_client client{options.nodes, options.timeout};
  try {
    // Whoever is asked has all that was acknowledged once it has answered this.
    const auto newest = client.ask("POST", "/v3/kv/range", keys_of("a", false).dump(), true);
    if (newest.status != 200)
      return fail("no node can confirm now that it has all acknowledged commands: " + newest.body);
    client = http_client{{client.node()}, options.timeout};
    const auto made = client.ask("POST", "/v1/snapshot", "{}", true);
    if (made.status != 200)
      return fail(made.body);
    const auto index = json::parse(made.body).at("index").get<uint64_t>();
    const auto root = "/v1/snapshot/" + std::to_string(index) + '/';
    serving::remove_at_signal(caucus::persistence::backup_file::temporary_of(path));
    const auto written = caucus::write_backup(
      path, may_replace, [&](uint64_t offset) -> caucus::result<caucus::shared_bytes> {
        const auto part = client.ask("GET", root + std::to_string(offset), "", true);
        if (part.status != 200)
          return caucus::error{caucus::errc::snapshot_failed, part.body};
        return caucus::shared_bytes::copy_of(part.body);
      });
    if (!written)
      return fail(written.reason().what);
    std::cout << path << ": index " << written->index.value() << ", " << written->file_bytes
              << " bytes\n";
    return 0;
  } catch (const no_answer& problem) {
    return fail(problem.what());
  }
}

} // namespace kv
