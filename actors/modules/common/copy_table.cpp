#include "actors/modules/common/copy_table.hpp"

namespace caucus::modules {

void copy_table::add_head(head_id id, decltype(head::write) write, decltype(head::copy) copy) {
  if (std::ranges::contains(heads_, id, &head::id))
    throw std::logic_error{"two modules have the head " + std::to_string(static_cast<uint8_t>(id))};
  heads_.push_back({id, std::move(write), std::move(copy)});
}

void copy_table::write_heads(records::write_list& into) {
  for (const auto& one : heads_) {
    buffer_.clear();
    one.write(buffer_);
    if (!buffer_.empty())
      into.add_head(static_cast<char>(one.id), buffer_);
  }
}

void copy_table::on_record(std::string_view key, const value& before, const value& after) {
  for (const auto& [space, see] : watchers_)
    if (key.starts_with(space))
      see(key, before, after);
}

void copy_table::on_head(char id, std::string_view content) {
  const auto found = std::ranges::find(heads_, head_id{id}, &head::id);
  if (found == heads_.end())
    throw std::runtime_error{"a newer release of Caucus has written this entry"};
  found->copy(content);
}

} // namespace caucus::modules
