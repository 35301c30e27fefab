#include "transport/http/date.hpp"

#include <chrono>
#include <format>

namespace caucus::http {

std::string format_date(std::time_t time) {
  return std::format("{:%a, %d %b %Y %T} GMT",
                     std::chrono::sys_seconds{std::chrono::seconds{time}});
}

const std::string& current_date() {
  thread_local std::time_t formatted = -1;
  thread_local std::string text;
  if (const auto now = std::time(nullptr); now != formatted) {
    formatted = now;
    text = format_date(now);
  }
  return text;
}

} // namespace caucus::http
