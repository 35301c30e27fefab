#include "actors/outside/destination_file.hpp"

#include "actors/messaging/request_rules.hpp"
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

/// What a provider's documents say of its idempotency keys.
struct key_preset {
  std::string_view name;
  std::string_view header;
  uint64_t length_max;
  uint64_t lifetime_hours;
};

constexpr auto key_presets = std::to_array<key_preset>({{"stripe", "idempotency-key", 255, 24},
                                                        {"paypal", "paypal-request-id", 38, 6},
                                                        {"adyen", "idempotency-key", 64, 168},
                                                        {"none", "", 255, 0}});
constexpr uint64_t day_ms = uint64_t{24} * 3600 * 1000;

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
    if (made_.headers.contains(made_.keys.header))
      return refuse(entry, "a header of the destination would replace each call's key");
    // A call in doubt mustn't outlive its key by becoming a webhook.
    made_.keys.url_hash =
      records::digest_of(made_.relies_on_webhook_ids() ? "webhook" : "", made_.url);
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
    if (part.name == "idempotency")
      return part.is == type::object ? read_key_scheme(part) : read_key_preset(part);
    if (part.name == "retry-statuses")
      return read_retry_statuses(part);
    if (part.name == "body-format") {
      made_.takes_forms = equal_without_case(part.text, "form");
      return made_.takes_forms || equal_without_case(part.text, "json")
               ? result<void>{}
               : refuse(part, R"('body-format' has to be "json" or "form")");
    }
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
       {"retry-for-ms", &destination::retry_for_ms, 0, 30 * day_ms},
       {"concurrency", &destination::concurrency, 1, 1024},
       {"requests-per-second", &destination::requests_per_second, 0, 1'000'000},
       {"answer-bytes-max", &destination::answer_bytes_max, 1, made_.answer_bytes_max}});
    const auto* setting = std::ranges::find(settings, part.name, &number_setting::name);
    if (setting == settings.end())
      return refuse(part, "a destination has only the settings url, public, disabled, idempotency, "
                          "body-format, headers, secret-headers, signing-keys, ca, timeout-ms, "
                          "retry-for-ms, retry-statuses, concurrency, requests-per-second and "
                          "answer-bytes-max");
    return read_number_into(made_.*setting->member, part, {setting->least, setting->most});
  }

  result<void> read_number_into(uint64_t& number, const json_part& part,
                                std::pair<uint64_t, uint64_t> range) const {
    const auto* end = part.text.data() + part.text.size();
    const auto parsed = std::from_chars(part.text.data(), end, number);
    if (parsed.ec != std::errc{} || parsed.ptr != end || number < range.first
        || number > range.second)
      return refuse(part, (part.name.empty() ? "each element" : "'" + part.name + "'")
                            + " has to be a whole number from " + std::to_string(range.first)
                            + " to " + std::to_string(range.second));
    return {};
  }

  [[nodiscard]] error refuse_idempotency(const json_part& part) const {
    return refuse(part,
                  R"('idempotency' has to be "stripe", "paypal", "adyen", "none", or such as )"
                  R"({"header": "Idempotency-Key", "lifetime-ms": 86400000, "length-max": 255})");
  }

  result<void> read_key_preset(const json_part& part) {
    const auto* preset =
      std::ranges::find(key_presets, to_lower_case(part.text), &key_preset::name);
    if (preset == key_presets.end())
      return refuse_idempotency(part);
    made_.keys = {std::string{preset->header}, preset->length_max};
    made_.key_lifetime_ms = preset->lifetime_hours * (day_ms / 24);
    return {};
  }

  result<void> read_key_scheme(const json_part& scheme) {
    auto& header = made_.keys.header;
    header.clear();
    for (const auto& part : scheme.parts) {
      result<void> read;
      if (part.name == "header" && part.is == type::text)
        header = to_lower_case(part.text);
      else if (part.name == "lifetime-ms")
        read = read_number_into(made_.key_lifetime_ms.emplace(), part, {1, 3650 * day_ms});
      else if (part.name == "length-max")
        read = read_number_into(made_.keys.length_max, part, {20, 255});
      else
        read = refuse_idempotency(part);
      if (!read)
        return read;
    }
    const bool is_header = header == messaging::key_scheme{}.header
                           || messaging::objection_to_header(header, "").empty();
    return is_header && made_.key_lifetime_ms ? result<void>{} : refuse_idempotency(scheme);
  }

  result<void> read_retry_statuses(const json_part& statuses) {
    if (statuses.is != type::list)
      return refuse(statuses, "'retry-statuses' has to be a list such as [404]");
    for (const auto& part : statuses.parts) {
      uint64_t status = 0;
      if (auto read = read_number_into(status, part, {300, 499}); !read)
        return read;
      made_.retry_statuses.insert(status);
    }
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
  const auto root = read_json(file.text());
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
