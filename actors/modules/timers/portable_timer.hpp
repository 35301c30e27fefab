#pragma once

#include "actors/messaging/formats.hpp"
#include "actors/records/record_store.hpp"

namespace caucus::messaging {

/// A timer as an export has it. Its actor may know the id, so an import keeps that.
struct portable_timer {
  uint64_t id = 0;
  int64_t due_ns = 0;
  handlers::encoded_message content{};
  std::optional<std::string> name{};
  int64_t period_ns = 0; ///< Only with a name. 0: it comes once.
};

template <class F>
auto inspect(F& f, portable_timer& x) {
  return f(x.id, x.due_ns, x.content, x.name, x.period_ns);
}

/// Makes `into` show the actor's timers as they are now.
void copy_timers(const records::record_store& from, std::string_view actor,
                 records::table_content& into);
/// Visits them in such a copy, from this id on, until `visit` returns false.
void scan_timers(const records::table_content& copy, std::string_view actor, uint64_t first_id,
                 const std::function<bool(const portable_timer&)>& visit);

} // namespace caucus::messaging
