#include "actors/json/parse.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace caucus::json_codec {

namespace {

constexpr size_t quoted_bytes_max = 200;

/// Builds the tree from the parser's events, and stops the parser at a limit.
class tree_builder final : public nlohmann::json_sax<nlohmann::json> {
public:
  explicit tree_builder(size_t most_values) : values_max_{most_values} {}

  bool null() override { return add(value::type::null, {}); }
  bool boolean(bool x) override { return add(value::type::boolean, x ? "true" : "false"); }
  bool number_integer(int64_t x) override { return add(value::type::number, std::to_string(x)); }
  bool number_unsigned(uint64_t x) override { return add(value::type::number, std::to_string(x)); }
  bool number_float(double /*x*/, const std::string& digits) override {
    auto text = digits; // It has the decimal point of the process's locale.
    std::ranges::replace(text, ',', '.');
    return add(value::type::number, std::move(text));
  }
  bool string(std::string& x) override { return add(value::type::text, std::move(x)); }
  bool binary(binary_t& /*x*/) override { return false; }

  bool start_object(size_t /*size*/) override { return open(value::type::object); }
  bool key(std::string& x) override {
    key_ = std::move(x);
    return true;
  }
  bool end_object() override {
    std::vector<std::string_view> keys;
    if (const auto& members = open_.back()->children; members.size() > 1)
      for (const auto& member : members)
        keys.emplace_back(member.key);
    std::ranges::sort(keys);
    if (const auto twice = std::ranges::adjacent_find(keys); twice != keys.end())
      return stop(errc::malformed, "an object has the name \""
                                     + std::string{twice->substr(0, quoted_bytes_max)}
                                     + "\" twice");
    return end_array();
  }
  bool start_array(size_t /*size*/) override { return open(value::type::array); }
  bool end_array() override {
    open_.pop_back();
    return true;
  }

  bool parse_error(size_t /*position*/, const std::string& /*token*/,
                   const nlohmann::json::exception& why) override {
    std::string_view text = why.what();
    text.remove_prefix(text.find("] ") + 2); // The library's own name for the error.
    return stop(errc::malformed, "it isn't JSON: " + std::string{text.substr(0, quoted_bytes_max)});
  }

  value root;
  error failure;

private:
  bool add(value::type is, std::string text) {
    if (++values_ > values_max_)
      return stop(errc::proposal_too_large,
                  "it has more than " + std::to_string(values_max_) + " JSON values");
    auto& added = open_.empty() ? root : open_.back()->children.emplace_back();
    added = {is, std::move(text), std::exchange(key_, {})};
    return true;
  }
  bool open(value::type is) {
    if (open_.size() == depth_max)
      return stop(errc::proposal_too_large,
                  "it is nested more than " + std::to_string(depth_max) + " levels deep");
    if (!add(is, {}))
      return false;
    open_.push_back(open_.empty() ? &root : &open_.back()->children.back());
    return true;
  }
  bool stop(errc code, std::string why) {
    failure = {code, std::move(why)};
    return false;
  }

  std::vector<value*> open_;
  std::string key_;
  size_t values_ = 0;
  size_t values_max_;
};

} // namespace

result<value> parse(std::string_view text, parse_limits limits) {
  if (text.size() > limits.bytes)
    return error{errc::proposal_too_large,
                 "it has more than " + std::to_string(limits.bytes) + " bytes"};
  if (text.find('\0') != std::string_view::npos) // The parser would take it for the end.
    return error{errc::malformed, "it isn't JSON in UTF-8: it has a zero byte"};
  tree_builder builder{limits.values};
  if (!nlohmann::json::sax_parse(text, &builder, nlohmann::json::input_format_t::json, true, true))
    return builder.failure;
  return std::move(builder.root);
}

} // namespace caucus::json_codec
