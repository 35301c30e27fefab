#include "apps/kv/watch/watch_request.hpp"

#include "apps/kv/protocol/json_fields.hpp"

namespace kv {

namespace {

enum class filter : uint8_t { no_put, no_delete };

watch_create read_create(const json& object, std::string& error) {
  const json_fields fields{object, error};
  watch_create options;
  options.id = fields.number("watch_id");
  auto key = fields.bytes("key");
  options.keys = watched_interval(std::move(key), fields.bytes("range_end"));
  options.start_revision = fields.number("start_revision");
  options.wants_previous = fields.flag("prev_kv");
  options.wants_progress = fields.flag("progress_notify");
  options.allows_fragments = fields.flag("fragment");
  for (const auto& item : fields.list("filters")) {
    if (item.is_structured()) {
      error = "field filters: expected NOPUT or NODELETE";
      break;
    }
    const json wrapped{{"filters", item}};
    const auto kind = json_fields{wrapped, error}.choice<filter>("filters", {"NOPUT", "NODELETE"});
    (kind == filter::no_put ? options.wants_puts : options.wants_deletes) = false;
  }
  return options;
}

} // namespace

std::vector<watch_request> read_watch_requests(const std::string& body, std::string& error) {
  std::vector<watch_request> requests;
  for (const auto& object : parse_json_sequence(body, error)) {
    const json_fields fields{object, error};
    if (fields.has("create_request"))
      requests.emplace_back(read_create(fields.object("create_request"), error));
    else if (fields.has("cancel_request"))
      requests.emplace_back(
        watch_cancel{json_fields{fields.object("cancel_request"), error}.number("watch_id")});
    else if (fields.has("progress_request"))
      requests.emplace_back(watch_progress{});
  }
  return requests;
}

} // namespace kv
