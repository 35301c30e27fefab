#include "apps/caucus/actors/event_reader.hpp"

#include <utility>

namespace caucus_tool {

caucus::result<std::vector<event_reader::event>> event_reader::feed(std::string_view bytes) {
  std::vector<event> complete;
  for (auto end = bytes.find('\n'); end != bytes.npos; end = bytes.find('\n')) {
    parse_line(std::exchange(partial_line_, {}).append(bytes.substr(0, end)), complete);
    bytes.remove_prefix(end + 1);
  }
  partial_line_ += bytes;
  if (partial_line_.size() + partial_event_.data.size() > event_bytes_max)
    return caucus::error{caucus::errc::malformed, "an event is too long; is this a node's port?"};
  return complete;
}

void event_reader::parse_line(std::string_view line, std::vector<event>& complete) {
  if (line.ends_with('\r'))
    line.remove_suffix(1);
  if (line.empty()) {
    if (auto finished = std::exchange(partial_event_, {}); !finished.data.empty()) {
      finished.data.pop_back();
      complete.push_back(std::move(finished));
    }
    return;
  }
  const auto field = line.substr(0, line.find(':'));
  auto value = line.substr(std::min(field.size() + 1, line.size()));
  if (value.starts_with(' '))
    value.remove_prefix(1);
  if (field == "data")
    partial_event_.data.append(value).push_back('\n');
  else if (field == "id")
    partial_event_.id = value;
  else if (field == "event")
    partial_event_.type = value;
}

} // namespace caucus_tool
