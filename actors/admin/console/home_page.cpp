#include "actors/admin/console/home_page.hpp"

#include "actors/admin/console/page_source.hpp"

#include <map>
#include <string_view>

namespace caucus {

namespace {

std::string escape_html(std::string_view text) {
  std::string html;
  for (const char character : text) {
    switch (character) {
      case '&': html += "&amp;"; break;
      case '<': html += "&lt;"; break;
      case '>': html += "&gt;"; break;
      case '"': html += "&quot;"; break;
      case '\'': html += "&#39;"; break;
      default: html += character;
    }
  }
  return html;
}

std::string render_state(const node_report::condition& health) {
  if (health.state == "ready")
    return "<p class=\"state good\">This node is ready.</p>\n";
  std::string html = "<div class=\"state bad\">This node isn't ready:\n<ul>\n";
  for (const auto& problem : health.problems)
    html += "<li>" + escape_html(problem) + "</li>\n";
  return html + "</ul>\n</div>\n";
}

/// Lists the other nodes, for browsers without JavaScript.
std::string render_peers(const node_report& report) {
  std::string html;
  for (const auto& [id, peer] : report.nodes) {
    if (id == report.node)
      continue;
    html += "<li>Node " + std::to_string(id.value()) + " at " + escape_html(peer.address) + ": ";
    if (peer.health.problems.empty())
      html += peer.is_connected ? "connected" : "silent";
    for (const auto& problem : peer.health.problems)
      html += (&problem == &peer.health.problems.front() ? "" : "; ") + escape_html(problem);
    html += "</li>\n";
  }
  return html;
}

std::string render_paths(const std::vector<std::string>& paths) {
  std::string html;
  for (const auto& path : paths)
    html += "<li><a href=\"" + escape_html(path) + "\">" + escape_html(path)
            + "</a>, by this program</li>\n";
  return html;
}

/// Replaces each `{{name}}` in the page with its value. Placeholders inside a value aren't
/// expanded.
std::string fill_template(std::string_view page,
                          const std::map<std::string_view, std::string>& values) {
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

std::string content_security_policy() {
  return "default-src 'none'; style-src '" + std::string{page_source::style_hash}
         + "'; script-src '" + std::string{page_source::script_hash}
         + "'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
}

} // namespace

http::response home_page::answer() const {
  const auto title =
    "Node " + std::to_string(report.node.value()) + " of " + escape_html(report.cluster);
  return {.type = "text/html; charset=utf-8",
          .body = fill_template(page_source::html, {{"title", title},
                                                    {"address", escape_html(report.address)},
                                                    {"version", escape_html(report.version)},
                                                    {"state", render_state(report.health)},
                                                    {"others", render_peers(report)},
                                                    {"paths", render_paths(paths)}}),
          .headers = {{"Content-Security-Policy", content_security_policy()}}};
}

} // namespace caucus
