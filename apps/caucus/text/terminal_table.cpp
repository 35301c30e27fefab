#include "apps/caucus/text/terminal_table.hpp"

#include "base/printable.hpp"

#include <algorithm>

namespace caucus_tool {

namespace {

/// Cells beyond this width don't widen their column. Host names in Kubernetes fit.
constexpr size_t cell_columns_max = 45;
constexpr size_t column_gap = 2;
constexpr size_t note_indent_max = 6;

/// Word-wraps and indents `text`. A word longer than a line isn't split, so that it can be copied.
std::string word_wrap(std::string_view text, size_t indent) {
  const std::string margin(indent, ' ');
  std::string wrapped;
  std::string line;
  while (!text.empty()) {
    const auto word = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    const auto needed = indent + caucus::display_width(line) + 1 + caucus::display_width(word);
    if (!line.empty() && needed > terminal_table::columns_max) {
      wrapped += margin + line + '\n';
      line.clear();
    }
    line += (line.empty() ? "" : " ") + std::string{word};
  }
  return wrapped + margin + line + '\n';
}

} // namespace

void terminal_table::add(row cells) {
  for (auto& cell : cells)
    cell = caucus::printable(cell);
  rows_.push_back({std::move(cells), {}});
}

void terminal_table::add_note(const std::string& text) {
  rows_.back().notes.push_back(caucus::printable(text));
}

std::string terminal_table::text() const {
  std::vector<size_t> widths(rows_.front().cells.size());
  for (const auto& entry : rows_)
    for (size_t i = 0; i < entry.cells.size(); ++i)
      if (const auto columns = caucus::display_width(entry.cells[i]); columns <= cell_columns_max)
        widths[i] = std::max(widths[i], columns);
  const auto indent = std::min(widths.front() + column_gap, note_indent_max);
  std::string text;
  for (const auto& entry : rows_) {
    size_t cell_start = 0; // The column where the next cell starts.
    size_t cursor = 0;
    for (size_t i = 0; i < entry.cells.size(); ++i) {
      if (entry.cells[i].empty()) {
        cell_start += widths[i] + column_gap;
        continue;
      }
      if (cursor > cell_start) {
        text += '\n';
        cursor = 0;
      }
      text.append(cell_start - cursor, ' ').append(entry.cells[i]);
      cursor = cell_start + caucus::display_width(entry.cells[i]);
      cell_start += widths[i] + column_gap;
    }
    text += '\n';
    for (const auto& note : entry.notes)
      text += word_wrap(note, indent);
  }
  return text;
}

} // namespace caucus_tool
