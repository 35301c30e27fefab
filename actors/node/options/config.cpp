#include "caucus/config.hpp"

#include "actors/node/options/caf_file.hpp"
#include "actors/node/options/caf_words.hpp"
#include "actors/node/options/list_options.hpp"
#include "base/ascii_case.hpp"
#include "base/secret_text.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "transport/tls/private_file.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace caucus {

namespace {

constexpr std::string_view own_category = "caucus";

/// What `validate` says, with the names that options have here: `--caucus.tick-ms`, `--cluster`.
error in_own_words(error why) {
  constexpr std::string_view cluster_name = "--cluster-name";
  if (const auto at = why.what.find(cluster_name); at != std::string::npos)
    why.what.replace(at, cluster_name.size(), "--cluster");
  for (const auto& option : option_table()) {
    const auto name = "--" + std::string{option.name};
    size_t at = 0;
    while ((at = why.what.find(name, at)) != std::string::npos) {
      const auto end = at + name.size();
      const bool is_longer = end < why.what.size() && why.what[end] == '-';
      if (!is_longer)
        why.what.insert(at + 2, std::string{own_category} + ".");
      at = end;
    }
  }
  return without_secrets(std::move(why));
}

using dictionary = caf::config_value::dictionary;

/// What `all` says under our name; null if that is nothing.
const dictionary* own_part(const dictionary& all) {
  const auto found = all.find(own_category);
  return found != all.end() ? caf::get_if<dictionary>(&found->second) : nullptr;
}

error wrong_entry(const std::string& file, const std::string& place, const std::string& name,
                  const std::string& why) {
  return {errc::invalid_argument, file + ": " + place + (place.empty() ? "" : ": ") + name + why};
}

caf::error refuse_to_parse(const std::string& why) {
  return caf::make_error(caf::sec::invalid_argument, without_secrets(why));
}

/// CAF's error quotes an option that has a wrong value.
caf::error without_quoted_secrets(const caf::error& failure) {
  const auto text = caf::to_string(failure);
  return without_secrets(text) == text ? failure : refuse_to_parse("wrong value: " + text);
}

/// A section that is meant to be ours, and isn't.
bool is_nearly_ours(const std::string& name) {
  return name != own_category && equal_without_case(name, own_category);
}

/// The value that the command line gives the option; empty: it gives none.
std::string given_value(const std::vector<std::string>& words, std::string_view name) {
  const auto start = "--" + std::string{name} + "=";
  const auto found =
    std::ranges::find_if(words, [&](const std::string& x) { return x.starts_with(start); });
  return found == words.end() ? std::string{} : found->substr(start.size());
}

/// Joins the texts with commas, if `value` is a list of texts for an option that takes one.
std::optional<std::string> joined_list(std::string_view name, const caf::config_value& value) {
  const auto* items = caf::get_if<caf::config_value::list>(&value);
  if (items == nullptr || !std::ranges::contains(list_options, name))
    return std::nullopt;
  std::string joined;
  for (const auto& item : *items) {
    const auto* text = caf::get_if<std::string>(&item);
    if (text == nullptr)
      return std::nullopt;
    joined += (joined.empty() ? "" : ",") + *text;
  }
  return joined;
}

result<caf_file> read_stream(std::istream& from) {
  std::ostringstream all;
  all << from.rdbuf();
  const auto text = saved_text::decode(all.str());
  return text ? caf_file::parse(*text) : result<caf_file>{text.reason()};
}

/// What the program was told precedes the cluster's file, also if it is the default.
template <class Part>
void take_numbers(const Part* told, node_options& x) {
  for (const auto& option : option_table())
    if (told != nullptr && told->find(option.name) != told->end())
      std::visit(
        [&](auto member) {
          using type = std::remove_reference_t<decltype(x.*member)>;
          if (const auto value = spelling::value_as<type>(told->find(option.name)->second))
            x.*member = *value;
        },
        option.member);
}

/// Without members and `join-at`, the node is a cluster of its own.
result<void> add_lone_member(node_options& x, bool has_id) {
  if (!x.members.empty() || !x.join_at.empty())
    return {};
  if (has_id)
    return error{errc::invalid_option, "--id needs --members, which lists all nodes of the "
                                       "cluster; without both, this node is a cluster of its own"};
  // Nodes that join later are told this address. The port is known once the node listens.
  x.members.emplace(x.id, endpoint{is_unspecified(x.listen) ? "127.0.0.1" : x.listen.host, 0});
  return {};
}

} // namespace

namespace {

/// Options that `set_option` reads: names with their help.
constexpr auto service_options = std::to_array<std::pair<const char*, std::string_view>>({
  {"secret-file", "file with the cluster's secret, from 'caucus secret'; encrypts all connections"},
  {"tls-hosts", "further names for the certificate that the node issues from the secret: HOST,…"},
  {"witness-directory", "where a lone node notes that it has had data, or none"},
  {"destinations-file", "JSON file with the services that actors may call, and their secrets"},
  {"oidc-issuer", "URL of the OpenID Connect provider at which end users sign in"},
  {"oidc-audience", "their tokens must have one of these audiences: TEXT,…"},
  {"oidc-keys-file", "file with the provider's keys (JWKS); by default the node fetches them"},
  {"oidc-ca", "PEM file with the authorities that certify the provider"},
  {"oidc-user-claim", "the claim that identifies a user [sub, but uid in Okta's access tokens]"},
  {"oidc-roles-claim", "the claim that has a user's roles [roles]"},
  {"oidc-claims", "further claims that handlers see: NAME,…"},
  {"user-listen", "HOST:PORT for end users alone, without TLS"},
});

} // namespace

config::~config() = default;

config::config() {
  setup(*this);
  const auto name = spelling::option_name;
  opt_group{custom_options_, "global"}
    .add(data_, name("data"), "directory of this node's log [caucus-data]")
    .add(id_, name("id"), "which of --members this node is [1]")
    .add(members_, name("members"), "peer addresses of all members: 1=HOST:PORT,2=HOST:PORT,…")
    .add(cluster_, name("cluster"), "name of the cluster; nodes of other clusters are refused")
    .add(cluster_file_, name("cluster-file"),
         "JSON file with cluster, members and options, shared by all nodes")
    .add(join_, name("join"),
         "this is a new node of a running cluster; add it to the members afterwards")
    .add(join_at_, name("join-at"),
         "join the cluster of the node at HOST:PORT; needs no --id and no --members")
    .add(advertise_, name("advertise"),
         "with --join-at: where others reach this node, if not where it listens")
    .add(listen_, name("listen"), "where to listen for peers, if not at this member's address")
    .add(begin_anew_, name("begin-anew"), "forget a damaged group, NAME@N as the error says")
    .add(accept_change_, name("accept-change"),
         "accept changes of the program that were refused: CODE,CODE as the errors say")
    .add(
      restore_, name("restore"),
      "begin a new cluster from this backup, or these (FILE,FILE), in an empty directory; for one "
      "start only")
    .add(restore_group_, name("restore-group"),
         "name of the replicated actor in the backup, if the file doesn't say it")
    .add(force_new_cluster_, name("force-new-cluster"),
         "begin a new cluster with this node's data, alone; only if the others are lost for good")
    .add(force_again_, name("force-again"),
         "with --force-new-cluster: do it again after start N did it; the log names N")
    .add(require_state_, name("require-state"),
         "refuse to start with an empty directory, as when its volume isn't mounted")
    .add(require_empty_, name("require-empty"), "refuse to start with a directory that has state")
    .add(tls_cert_, name("tls-cert"),
         "PEM file with this program's certificate; encrypts all connections")
    .add(tls_key_, name("tls-key"), "PEM file with the key of that certificate")
    .add(tls_ca_, name("tls-ca"), "PEM file with the authorities that certify the cluster")
    .add(tls_optional_, name("tls-optional"),
         "let in who has no TLS as well, while a cluster is switched to it")
    .add<bool>(name("insecure"), "no secret and no TLS: whoever reaches the port has full rights")
    .add(tokens_file_, name("tokens-file"),
         "file with 'caller TOKEN' or 'operator TOKEN' in each line")
    .add(allow_origins_, name("allow-origins"),
         "origins of web pages that may call exposed messages: https://HOST,… or *")
    .add(admin_, name("admin"),
         "another port, without encryption: probes and metrics, and the rest with a token")
    .add(zone_, name("zone"), "this node's rack or data center; groups are spread over the zones")
    .add(peer_transport_, name("peer-transport"),
         "how to connect to nodes: tcp, or http or grpc, which pass reverse proxies [tcp]")
    .add(log_level_, name("log-level"), "error, warning, info or debug [info]");
  add_listed_options();
}

void config::add_listed_options() {
  opt_group global{custom_options_, "global"};
  for (const auto& [name, help] : service_options)
    global.add(service_texts_[name], spelling::option_name(name), {help.data(), help.size()});
  opt_group numbers{custom_options_, own_category};
  for (const auto& option : option_table())
    std::visit(
      [&](auto member) {
        numbers.add(numbers_.*member, {option.name.data(), option.name.size()},
                    {option.help.data(), option.help.size()});
      },
      option.member);
}

caf::error config::parse(int argc, char** argv, const char* file) {
  return parse_words({argv, argv + argc}, file, nullptr);
}

caf::error config::parse(int argc, char** argv, std::istream& file) {
  return parse_words({argv, argv + argc}, nullptr, &file);
}

caf::error config::parse(std::vector<std::string> words, const char* file) {
  words.insert(words.begin(), std::string{});
  return parse_words(words, file, nullptr);
}

caf::error config::parse(std::vector<std::string> words, std::istream& file) {
  words.insert(words.begin(), std::string{});
  return parse_words(words, nullptr, &file);
}

caf::error config::parse_words(const std::vector<std::string>& words, const char* usual_file,
                               std::istream* stream) {
  const auto has_program = words.empty() ? 0 : 1;
  // The program's own options, and the numbers under `--caucus.`, take the last of several values.
  const auto is_single = [](const std::string& name) {
    return !name.starts_with(joined_name(std::string{own_category}, ""))
           && config{}.custom_options_.cli_long_name_lookup(name) != nullptr;
  };
  auto line =
    caf_words::read(custom_options_, {words.begin() + has_program, words.end()}, is_single);
  if (!line)
    return refuse_to_parse(line.reason().what);
  if (looks_like_secret(given_value(line->words, "secret-file"))) // `--dump-config` would print it.
    return refuse_to_parse("--secret-file takes the name of a file, not the secret itself");
  line->words.insert(line->words.begin(), has_program ? words.front() : std::string{});
  std::vector<char*> given;
  for (auto& word : line->words)
    given.push_back(word.data());
  const auto count = static_cast<int>(given.size());

  file_ = nullptr;
  const auto told = given_value(line->words, "config-file");
  const auto path = told.empty() ? spelling::usual_file(*this, usual_file) : told;
  auto file = stream ? read_stream(*stream) : caf_file::read(path);
  std::error_code ignored;
  const bool is_there = !told.empty() || std::filesystem::exists(path, ignored);
  if (!file && file.reason().code != errc::not_found)
    return refuse_to_parse(file.reason().what);
  if (!file && is_there)
    return refuse_to_parse("can't read the configuration file " + tls::shown_private_path(path)
                           + ": " + file.reason().what);
  dictionary in_file;
  if (file) {
    file_ = std::make_shared<const caf_file>(*std::move(file));
    std::istringstream tried{file_->text()};
    auto parsed = parse_config(tried);
    if (!parsed)
      return refuse_to_parse(path + ": " + spelling::syntax_fault(parsed.error()));
    in_file = std::move(*parsed);
    if (told.empty() && !stream)
      spelling::set_config_file(*this, path);
  }
  std::istringstream text{file_ ? file_->text() : std::string{}};
  if (auto failed = file_ ? caf::actor_system_config::parse(count, given.data(), text)
                          : spelling::parse(*this, count, given.data(), usual_file))
    return without_quoted_secrets(failed);
  for (const auto& name : line->off)
    set(name, false);
  for (const auto& [name, value] : in_file)
    if (const auto list = joined_list(name, value); list && given_value(line->words, name).empty())
      set("global." + name, *list);
  take_sections(content, {});
  return {};
}

/// Gives the options what sections say, the program's own and CAF's as well.
void config::take_sections(const dictionary& all, const std::string& section) {
  for (const auto& [name, value] : all) {
    const auto* option =
      section.empty() ? nullptr : custom_options_.qualified_name_lookup(section, name);
    if (option)
      spelling::take(*option, value);
    else if (const auto* inside = caf::get_if<dictionary>(&value))
      take_sections(*inside, joined_name(section, name));
  }
}

result<void> config::check_section(const dictionary& all, const std::string& section,
                                   const caf_file& file) const {
  for (const auto& [name, value] : all) {
    const auto* option =
      custom_options_.qualified_name_lookup(section.empty() ? "global" : section, name);
    const auto* inside = caf::get_if<dictionary>(&value);
    // Sections may be CAF's, or nobody's but the program's. A lone name that nothing knows would be
    // `member` for `members`: this node would begin a cluster of its own.
    const bool has_to_be_known =
      section.empty() ? inside == nullptr || is_nearly_ours(name) : section == own_category;
    const bool is_joined = file_ && section.empty() && joined_list(name, value);
    if (option ? !spelling::can_be(*option, value) && !is_joined : has_to_be_known)
      return wrong_entry(spelling::config_file(*this), file.place(section, name), name,
                         option ? " can't be " + caf::to_string(value) : " isn't an option");
    if (!option && inside)
      if (auto done = check_section(*inside, joined_name(section, name), file); !done)
        return done;
  }
  return {};
}

result<void> config::check_file() const {
  const auto file = file_ ? result<caf_file>{*file_} : caf_file::read(spelling::config_file(*this));
  if (!file)
    return file.reason().code == errc::not_found ? result<void>{} : file.reason();
  std::istringstream text{file->text()};
  const auto all = parse_config(text);
  return all ? check_section(*all, {}, *file) : result<void>{}; // CAF has told what it can't read.
}

result<void> config::set_texts(node_options& x) const {
  for (const auto& [option, text] :
       {std::pair{"admin", &admin_}, std::pair{"log-level", &log_level_},
        std::pair{"join-at", &join_at_}, std::pair{"advertise", &advertise_},
        std::pair{"peer-transport", &peer_transport_}, std::pair{"tokens-file", &tokens_file_},
        std::pair{"allow-origins", &allow_origins_}, std::pair{"zone", &zone_}})
    if (!text->empty())
      if (auto done = set_option(x, option, *text); !done)
        return done.reason();
  for (const auto& [option, text] : service_texts_)
    if (auto done = text.empty() ? result<void>{} : set_option(x, option, text); !done)
      return done;
  return {};
}

result<node_options> config::node() const {
  if (auto done = check_file(); !done)
    return without_secrets(done.reason());
  node_options x;
  x.id = node_id{join_at_.empty() || content.contains("id") ? id_ : 0};
  x.data_directory = data_;
  x.join = join_;
  if (!cluster_file_.empty())
    if (auto read = read_cluster_file(x, cluster_file_); !read)
      return in_own_words(read.reason());
  if (!join_at_.empty())
    x.members.clear();
  if (!cluster_.empty())
    x.cluster = cluster_;
  if (!members_.empty()) {
    auto parsed = parse_members(members_);
    if (!parsed)
      return without_secrets(parsed.reason());
    x.members = *std::move(parsed);
  }
  if (!listen_.empty()) {
    auto parsed = parse_endpoint(listen_);
    if (!parsed)
      return error{parsed.reason().code, "--listen: " + without_secrets(parsed.reason().what)};
    x.listen = *std::move(parsed);
  }
  x.restore_file = restore_;
  x.restore_group = restore_group_;
  x.force_new_cluster = force_new_cluster_;
  x.force_again = force_again_;
  x.require_state = require_state_;
  x.require_empty = require_empty_;
  for (const auto& [told, into] :
       {std::pair{&tls_cert_, &x.tls_cert}, std::pair{&tls_key_, &x.tls_key},
        std::pair{&tls_ca_, &x.tls_ca}})
    if (!told->empty())
      *into = *told;
  if (tls_optional_ || content.contains("tls-optional")) // The cluster's file may say it, too.
    x.tls_optional = tls_optional_;
  x.insecure = caf::get_or(*this, "insecure", x.insecure);
  if (auto done = set_texts(x); !done)
    return without_secrets(done.reason());
  if (!begin_anew_.empty())
    x.begin_anew.insert(begin_anew_);
  if (const auto set = set_option(x, "accept-change", accept_change_); !set)
    return without_secrets(set.reason());
  if (auto done = add_lone_member(x, content.find("id") != content.end()); !done)
    return done.reason();
  take_numbers(own_part(content), x);
  if (auto sound = validate(x); !sound)
    return in_own_words(sound.reason());
  return x;
}

} // namespace caucus
