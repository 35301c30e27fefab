#include "actors/outside/destination_file.hpp"

#include "actors/message_state/request_rules.hpp"
#include "actors/outside/address_checks.hpp"
#include "base/ascii_case.hpp"
#include "caucus/json_part.hpp"

#include <charconv>

namespace caucus::outside {

namespace {

/// A shorter one would be found in answers by chance.
constexpr size_t secret_bytes_min = 8;

struct number_setting {
  std::string_view name;
  uint64_t destination::*member;
  uint64_t least;
  uint64_t most;
};

class destination_reader {
public:
  destination_reader(const saved_text& file, uint64_t proposal_bytes_max) : file_{file} {
    made_.answer_bytes_max = std::min(made_.answer_bytes_max, proposal_bytes_max / 4);
  }

  result<destination> read(const json_part& entry) {
    if (!messaging::is_destination_name(entry.name))
      return refuse(entry, std::string{messaging::destination_name_rule});
    if (entry.is != type::object)
      return refuse(entry, R"(a destination is an object such as {"url": "https://HOST"})");
    for (const auto& part : entry.parts)
      if (const auto done = read_setting(part); !done)
        return done.reason();
    if (is_public_ != made_.url.empty() && !made_.is_disabled)
      return refuse(entry, R"(a destination has either a "url" or "public": true)");
    if (is_public_ && !made_.secrets.empty())
      return refuse(entry, "a public destination would send its secret headers to anybody");
    return std::move(made_);
  }

private:
  using type = json_part::type;

  [[nodiscard]] error refuse(const json_part& part, const std::string& cause) const {
    return {errc::invalid_option, file_.place(part.at) + ": " + cause};
  }

  result<void> read_setting(const json_part& part) {
    if (part.name == "url")
      return read_url(part);
    if (part.name == "headers" || part.name == "secret-headers")
      return read_headers(part);
    if (part.name == "signing-keys")
      return read_signing_keys(part);
    if (part.name == "public" || part.name == "disabled") {
      (part.name == "public" ? is_public_ : made_.is_disabled) = part.text == "true";
      return part.is == type::truth ? result<void>{}
                                    : refuse(part, "'" + part.name + "' has to be true or false");
    }
    if (part.name == "ca") {
      made_.authorities_file = part.text;
      return has_certificates(part.text)
               ? result<void>{}
               : refuse(part, "'ca' has to name a readable file with only valid PEM certificates");
    }
    return read_number(part);
  }

  result<void> read_number(const json_part& part) {
    const auto settings = std::to_array<number_setting>(
      {{"timeout-ms", &destination::timeout_ms, 1, 600'000},
       {"retry-for-ms", &destination::retry_for_ms, 0, uint64_t{30} * 24 * 3600 * 1000},
       {"concurrency", &destination::concurrency, 1, 1024},
       {"requests-per-second", &destination::requests_per_second, 0, 1'000'000},
       {"answer-bytes-max", &destination::answer_bytes_max, 1, made_.answer_bytes_max}});
    const auto* setting = std::ranges::find(settings, part.name, &number_setting::name);
    if (setting == settings.end())
      return refuse(
        part,
        "a destination has only the settings url, public, disabled, headers, secret-headers, "
        "signing-keys, "
        "ca, timeout-ms, retry-for-ms, concurrency, requests-per-second and answer-bytes-max");
    auto& number = made_.*setting->member;
    const auto* end = part.text.data() + part.text.size();
    const auto parsed = std::from_chars(part.text.data(), end, number);
    if (parsed.ec != std::errc{} || parsed.ptr != end || number < setting->least
        || number > setting->most)
      return refuse(part, "'" + part.name + "' has to be a whole number from "
                            + std::to_string(setting->least) + " to "
                            + std::to_string(setting->most));
    return {};
  }

  result<void> read_url(const json_part& part) {
    made_.url = part.text;
    if (host_of(part.text).empty() || part.text.find('?') != std::string::npos)
      return refuse(part,
                    "'url' has to be such as https://HOST/PATH, without a user, a query or spaces");
    return {};
  }

  result<void> read_headers(const json_part& headers) {
    if (headers.is != type::object)
      return refuse(headers,
                    "'" + headers.name + R"(' has to be an object such as {"NAME": "VALUE"})");
    for (const auto& header : headers.parts) {
      const auto name = to_lower_case(header.name);
      if (const auto objection = messaging::objection_to_header(name, header.text);
          !objection.empty())
        return refuse(header, objection);
      if (header.is != type::text || !made_.headers.emplace(name, header.text).second)
        return refuse(header, "each header stands once, with a text as its value");
      if (headers.name == "headers" && name != "authorization")
        continue;
      // Without a scheme such as "Bearer".
      if (made_.secrets.emplace_back(header.text.substr(header.text.find(' ') + 1)).size()
          < secret_bytes_min)
        return refuse(header,
                      "a secret has at least " + std::to_string(secret_bytes_min) + " bytes");
    }
    return {};
  }

  result<void> read_signing_keys(const json_part& keys) {
    constexpr size_t keys_max = 4;
    if (keys.is != type::list || keys.parts.empty() || keys.parts.size() > keys_max)
      return refuse(keys, "'signing-keys' has to be a list of 1 to " + std::to_string(keys_max)
                            + " keys");
    for (const auto& part : keys.parts) {
      auto key = signing_key::parse(part.text);
      if (!key)
        return refuse(
          part,
          "a signing key is whsec_ and 24 to 64 bytes in Base64, or whsk_ and an Ed25519 key");
      made_.signing_keys.push_back(*std::move(key));
    }
    return {};
  }

  const saved_text& file_;
  destination made_;
  bool is_public_ = false;
};

} // namespace

result<destination_map> parse_destinations(const saved_text& file, uint64_t proposal_bytes_max) {
  constexpr size_t destinations_max = 64;
  constexpr uint64_t proposal_bytes_min = 16384;
  if (proposal_bytes_max < proposal_bytes_min)
    return error{errc::invalid_option, "outside calls need a proposal-bytes-max of at least "
                                         + std::to_string(proposal_bytes_min)};
  const auto root = read_json(file);
  if (!root)
    return root.reason();
  if (root->is != json_part::type::object || root->parts.size() > destinations_max)
    return error{errc::invalid_option, file.place(root->at)
                                         + ": the file has one object with at most "
                                         + std::to_string(destinations_max) + " destinations"};
  destination_map all;
  for (const auto& entry : root->parts) {
    auto read = destination_reader{file, proposal_bytes_max}.read(entry);
    if (!read)
      return read.reason();
    all.emplace(entry.name, std::make_shared<const destination>(*std::move(read)));
  }
  return all;
}

} // namespace caucus::outside
