#include "actors/admin/console/home_page.hpp"

#include "actors/admin/console/page_source.hpp"

#include <map>
#include <string_view>

namespace caucus {

namespace {

std::string as_text(std::string_view from) {
  std::string html;
  for (const char x : from) {
    switch (x) {
      case '&': html += "&amp;"; break;
      case '<': html += "&lt;"; break;
      case '>': html += "&gt;"; break;
      case '"': html += "&quot;"; break;
      case '\'': html += "&#39;"; break;
      default: html += x;
    }
  }
  return html;
}

std::string state_of(const node_report::condition& x) {
  if (x.state == "ready")
    return "<p class=\"state good\">This node is ready.</p>\n";
  std::string html = "<div class=\"state bad\">This node isn't ready:\n<ul>\n";
  for (const auto& problem : x.problems)
    html += "<li>" + as_text(problem) + "</li>\n";
  return html + "</ul>\n</div>\n";
}

/// For browsers without a script.
std::string others_of(const node_report& now) {
  std::string html;
  for (const auto& [id, x] : now.nodes) {
    if (id == now.node)
      continue;
    html += "<li>Node " + std::to_string(id.value()) + " at " + as_text(x.address) + ": ";
    if (x.is.problems.empty())
      html += x.is_connected ? "connected" : "silent";
    for (const auto& problem : x.is.problems)
      html += (&problem == &x.is.problems.front() ? "" : "; ") + as_text(problem);
    html += "</li>\n";
  }
  return html;
}

std::string list_of(const std::vector<std::string>& paths) {
  std::string html;
  for (const auto& x : paths)
    html += "<li><a href=\"" + as_text(x) + "\">" + as_text(x) + "</a>, by this program</li>\n";
  return html;
}

/// Puts the values where their names stand in the page. What is in a value stays as it is.
std::string filled(std::string_view page, const std::map<std::string_view, std::string>& values) {
  std::string html;
  while (true) {
    const auto begin = page.find("{{");
    html += page.substr(0, begin);
    if (begin == std::string_view::npos)
      return html;
    const auto end = page.find("}}", begin);
    html += values.at(page.substr(begin + 2, end - begin - 2));
    page.remove_prefix(end + 2);
  }
}

std::string policy() {
  return "default-src 'none'; style-src '" + std::string{page_source::style_hash}
         + "'; script-src '" + std::string{page_source::script_hash}
         + "'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
}

} // namespace

http::response home_page::answer() const {
  const auto title = "Node " + std::to_string(now.node.value()) + " of " + as_text(now.cluster);
  return {.type = "text/html; charset=utf-8",
          .body = filled(page_source::html, {{"title", title},
                                             {"address", as_text(now.address)},
                                             {"version", as_text(now.version)},
                                             {"state", state_of(now.is)},
                                             {"others", others_of(now)},
                                             {"paths", list_of(paths)}}),
          .headers = {{"Content-Security-Policy", policy()}}};
}

} // namespace caucus
