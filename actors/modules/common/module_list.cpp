#include "actors/modules/common/module_list.hpp"

#include <ranges>

namespace caucus::modules {

module_list::module_list(machine_context& context) : context_{context} {
  table_.add_query<agenda_query>(commands::agenda,
                                 [this](const auto& x) { return read_agenda(x); });
}

result<void> module_list::admit(const change_set& change) const {
  for (const auto* one : admitting_)
    if (auto admitted = one->admit(change); !admitted)
      return admitted;
  return {};
}

bool module_list::has_full_queue() const {
  return std::ranges::any_of(queueing_, &machine_module::has_full_queue);
}

void module_list::commit(change_set& change) const {
  for (auto* one : preparing_)
    one->prepare(change);
  for (auto* one : committing_)
    one->commit(change);
}

void module_list::publish(actor_gauge& gauge) const {
  for (auto* one : publishing_)
    one->publish(gauge);
}

agenda module_list::read_agenda(const agenda_query& asked) const {
  context_.announced_ns = messaging::never_ns;
  agenda due{.has_layout = context_.layout != nullptr};
  if (!due.has_layout)
    return due;
  for (const auto& one : all_ | std::views::reverse)
    due.next_ns = std::min(due.next_ns, one->add_to_agenda(due, asked));
  if (context_.gauge)
    context_.gauge->next_due_ns = due.commands.empty() ? due.next_ns : asked.now_ns;
  return due;
}

} // namespace caucus::modules
