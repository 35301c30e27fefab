#include "caucus/json_part.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <cmath>
#include <map>
#include <sstream>

namespace caucus {

namespace {

/// The same text, byte for byte in its place, but plain JSON: comments, unusual white space and
/// commas behind the last part are blanks.
class plain_json {
public:
  explicit plain_json(std::string text) : text_{std::move(text)} {
    while (at_ < text_.size())
      step();
  }

  [[nodiscard]] const std::string& text() const noexcept { return text_; }

private:
  void step() {
    const auto rest = std::string_view{text_}.substr(at_);
    if (const auto bytes = space_at(text_, at_)) {
      blank(at_ + bytes);
    } else if (const auto bytes_of_comment = comment_bytes(rest)) {
      blank(at_ + bytes_of_comment);
    } else if (rest.front() == '"') {
      pass_text();
    } else {
      pass_mark(rest.front());
    }
  }

  void pass_text() {
    ++at_;
    while (at_ < text_.size() && text_[at_] != '"' && text_[at_] != '\n') {
      if (text_[at_] == '\t') // JSON wants it escaped; whoever types it means white space.
        text_[at_] = ' ';
      at_ += text_[at_] == '\\' ? 2 : 1;
    }
    ++at_;
    comma_ = std::string::npos;
    is_after_part_ = true;
  }

  void pass_mark(char mark) {
    const bool is_end = mark == '}' || mark == ']';
    if (is_end && comma_ != std::string::npos)
      text_[comma_] = ' ';
    comma_ = mark == ',' && is_after_part_ ? at_ : std::string::npos; // `{,}` stays wrong.
    is_after_part_ = mark != ',' && mark != ':' && mark != '{' && mark != '[';
    ++at_;
  }

  void blank(size_t end) {
    for (; at_ < end; ++at_)
      if (text_[at_] != '\n')
        text_[at_] = ' ';
  }

  std::string text_;
  size_t at_ = 0;
  size_t comma_ = std::string::npos; ///< Behind the last part, as long as nothing has followed.
  bool is_after_part_ = false;
};

/// What the parser says, for people who don't know its terms.
std::string cause_of(std::string_view what, std::string_view here) {
  if (here.starts_with("/*"))
    return "this comment has no end";
  if (here.starts_with("```"))
    return "this line belongs to the page that the file was copied from: remove it";
  if (here.starts_with("\xE2\x80")) // What word processors make of them.
    return R"(this isn't the plain quotation mark: type ")";
  constexpr auto words = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"missing closing quote", "this text has no closing quotation mark"},
    {"control character U+000A", "this text has no closing quotation mark"},
    {"ill-formed UTF-8", "this text isn't UTF-8: save the file as UTF-8"},
    {"unexpected end of input", "the file ends before it is complete: is a bracket missing?"},
    {"; expected end of input", "there is more behind the end: one bracket too many?"},
    {"invalid literal", R"(names and texts have to stand in "quotation marks")"},
    {"unexpected ','", "there is a comma too many, or something is missing before it"},
    {"; expected ':'", "a colon is missing before this"},
    {"; expected '}'", "a comma is missing before this, or a bracket"},
    {"; expected ']'", "a comma is missing before this, or a bracket"},
    {"; expected string literal", R"(a name in "quotation marks" is missing here)"},
    {"; expected '[', '{', or a literal", "a value is missing here"},
  });
  for (const auto& [term, cause] : words)
    if (what.find(term) != what.npos)
      return std::string{cause};
  what = what.substr(0, what.find("; last read")); // The quoted text may be a secret.
  const auto detail = what.find(" - ");
  return std::string{detail == what.npos ? what : what.substr(detail + 3)};
}

/// Takes what nlohmann's parser reads, and asks the stream where that is.
class part_builder {
public:
  using json = nlohmann::json;

  part_builder(const saved_text& file, const std::string& text, std::streambuf& from)
    : file_{file}, text_{text}, from_{from} {}

  [[nodiscard]] result<json_part> take() {
    return why_.empty() ? result<json_part>{std::move(top_)} : error{errc::malformed, why_};
  }

  bool null() { return add(json_part::type::nothing); }
  bool boolean(bool x) { return add(json_part::type::truth, x ? "true" : "false"); }
  bool number_integer(json::number_integer_t x) {
    return add(json_part::type::number, std::to_string(x));
  }
  bool number_unsigned(json::number_unsigned_t x) {
    return add(json_part::type::number, std::to_string(x));
  }
  bool number_float(json::number_float_t x, const std::string& text) {
    constexpr json::number_float_t whole_max = 1ULL << 53; // Up to here 50.0 is 50.
    const bool is_whole = x >= 0 && x <= whole_max && std::trunc(x) == x;
    return add(json_part::type::number, is_whole ? std::to_string(static_cast<uint64_t>(x)) : text);
  }
  bool string(const std::string& x) { return add(json_part::type::text, std::string{trimmed(x)}); }
  bool binary(const json::binary_t&) { return false; } // JSON has none.
  bool start_object(size_t) { return open(json_part::type::object); }
  bool start_array(size_t) { return open(json_part::type::list); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }

  bool key(const std::string& x) {
    next_.name = trimmed(x);
    next_.at = pass_token(':');
    const auto [other, is_new] = open_.back().names.emplace(next_.name, next_.at);
    return is_new
           || refuse(next_.at, "'" + next_.name + "' stands twice, in " + file_.place(other->second)
                                 + " and here");
  }

  bool parse_error(size_t, const std::string&, const std::exception& why) {
    const bool is_empty = trimmed(text_).empty();
    const auto at = std::min(next_token(), text_.find_last_not_of(" \n") + 1);
    return refuse(at, is_empty ? "the file is empty"
                               : cause_of(why.what(), std::string_view{text_}.substr(at)));
  }

private:
  struct level {
    json_part part;
    std::map<std::string, size_t, std::less<>> names;
  };

  bool refuse(size_t at, const std::string& why) {
    why_ = file_.place(at) + ": " + why;
    return false;
  }

  /// What may follow a part that has so many brackets around it.
  static char behind(size_t brackets) { return brackets > 0 ? ',' : '\0'; }

  [[nodiscard]] size_t pass_space(size_t at) const { return text_.find_first_not_of(" \n", at); }

  /// Where the next token begins, or the one after a separator that is right there.
  [[nodiscard]] size_t next_token() const {
    const auto at = pass_space(end_);
    const bool is_separator = at != text_.npos && separator_ != 0 && text_[at] == separator_;
    return is_separator ? pass_space(at + 1) : at;
  }

  /// Where the token begins that the parser has just read; `separator` may come next. Only behind a
  /// number's last digit the parser sees its end.
  size_t pass_token(char separator, bool is_number = false) {
    const auto begin = next_token();
    end_ = static_cast<size_t>(from_.pubseekoff(0, std::ios::cur, std::ios::in));
    end_ -= is_number ? 1 : 0;
    separator_ = separator;
    return begin;
  }

  json_part begin(json_part::type is) {
    const bool is_open = is == json_part::type::object || is == json_part::type::list;
    const auto at =
      pass_token(is_open ? '\0' : behind(open_.size()), is == json_part::type::number);
    auto part = std::exchange(next_, {});
    part.is = is;
    if (part.name.empty())
      part.at = at;
    return part;
  }

  bool add(json_part::type is, std::string text = {}) {
    auto part = begin(is);
    part.text = std::move(text);
    return put(std::move(part));
  }

  bool put(json_part part) {
    (open_.empty() ? top_ : open_.back().part.parts.emplace_back()) = std::move(part);
    return true;
  }

  bool open(json_part::type is) {
    constexpr size_t levels_max = 8;
    auto part = begin(is);
    if (open_.size() == levels_max)
      return refuse(part.at, "there are too many brackets in each other");
    open_.push_back({std::move(part), {}});
    return true;
  }

  bool close() {
    pass_token(behind(open_.size() - 1));
    auto part = std::move(open_.back().part);
    open_.pop_back();
    return put(std::move(part));
  }

  const saved_text& file_;
  const std::string& text_;
  std::streambuf& from_;
  size_t end_ = 0; ///< Of the last token.
  char separator_ = 0;
  json_part next_; ///< Its name is known.
  json_part top_;
  std::vector<level> open_;
  std::string why_;
};

} // namespace

result<json_part> read_json(const saved_text& file) {
  const plain_json plain{file.text()};
  std::istringstream from{plain.text()};
  part_builder parts{file, plain.text(), *from.rdbuf()};
  nlohmann::json::sax_parse(from, &parts);
  return parts.take();
}

} // namespace caucus
