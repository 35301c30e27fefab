#include "apps/kv/watch/watch_request.hpp"

#include "apps/kv/etcd/json_fields.hpp"

namespace kv {

namespace {

enum class filter : uint8_t { no_put, no_delete };

watch_create read_create(const json& from, std::string& wrong) {
  const json_fields fields{from, wrong};
  watch_create x;
  x.id = fields.number("watch_id");
  auto key = fields.bytes("key");
  x.keys = watched_interval(std::move(key), fields.bytes("range_end"));
  x.start_revision = fields.number("start_revision");
  x.wants_previous = fields.flag("prev_kv");
  x.wants_progress = fields.flag("progress_notify");
  x.takes_fragments = fields.flag("fragment");
  for (const auto& one : fields.list("filters")) {
    if (one.is_structured()) {
      wrong = "field filters: expected NOPUT or NODELETE";
      break;
    }
    const json named{{"filters", one}};
    const auto which = json_fields{named, wrong}.choice<filter>("filters", {"NOPUT", "NODELETE"});
    (which == filter::no_put ? x.sees_puts : x.sees_deletes) = false;
  }
  return x;
}

} // namespace

std::vector<watch_request> read_watch_requests(const std::string& body, std::string& wrong) {
  std::vector<watch_request> all;
  for (const auto& one : read_all(body, wrong)) {
    const json_fields fields{one, wrong};
    if (fields.has("create_request"))
      all.emplace_back(read_create(fields.object("create_request"), wrong));
    else if (fields.has("cancel_request"))
      all.emplace_back(
        watch_cancel{json_fields{fields.object("cancel_request"), wrong}.number("watch_id")});
    else if (fields.has("progress_request"))
      all.emplace_back(watch_progress{});
  }
  return all;
}

} // namespace kv
