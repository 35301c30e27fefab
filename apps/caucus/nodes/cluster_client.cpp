#include "apps/caucus/nodes/cluster_client.hpp"

#include "actors/node/access/token_file.hpp"
#include "apps/caucus/text/printable.hpp"

#include <algorithm>

namespace caucus_tool {

using caucus::endpoint;
using caucus::errc;
using caucus::error;
using caucus::result;
using std::chrono::steady_clock;

namespace {

constexpr size_t nodes_max = 128; ///< As many as a cluster has members.

/// Whether another node may do what this one refused.
bool is_of_this_node(errc code) {
  return code == errc::not_leader || code == errc::no_leader || code == errc::stopping
         || code == errc::no_such_group || code == errc::not_member || code == errc::handing_over
         || code == errc::storage_full || code == errc::version_mismatch || code == errc::not_found;
}

/// What only reads is over when it has failed, whatever the code says of commands.
error of_read(error why) {
  if (cluster_client::may_be_executed(why.code))
    why.code = errc::unreachable;
  return why;
}

result<std::string> read_token_file(const std::string& path) {
  const auto file = caucus::saved_text::read(path, caucus::token_file_bytes_max);
  auto token = file ? caucus::parse_own_token(*file) : result<std::string>{file.reason()};
  if (!token)
    return error{token.reason().code, "token-file " + path + ": " + token.reason().what};
  return token;
}

} // namespace

bool cluster_client::may_be_executed(errc x) noexcept {
  return static_cast<uint8_t>(x) >= 32 && static_cast<uint8_t>(x) < 96;
}

result<cluster_client> cluster_client::open(cluster_access access, milliseconds timeout) {
  caucus::tls::identity_ptr own;
  if (access.tls != caucus::tls::identity_files{}) {
    auto read = caucus::tls::identity::read(access.tls);
    if (!read)
      return std::move(read).reason();
    own = *std::move(read);
  }
  auto token = access.token_file.empty() ? std::string{} : read_token_file(access.token_file);
  if (!token)
    return std::move(token).reason();
  return cluster_client{std::move(access), timeout, std::move(own), *std::move(token)};
}

result<std::unique_ptr<node_connection>> cluster_client::connect(const endpoint& node,
                                                                 time_point until) const {
  // Nothing is executed without a connection, so that another node may soon be asked.
  auto connection =
    node_connection::open(node, own_, std::min(until, steady_clock::now() + patience));
  // Without TLS the token goes only to addresses that the user has chosen, such as admin ports.
  if (connection && (own_ || std::find(named_.begin(), named_.end(), node) != named_.end()))
    (*connection)->authorize(token_);
  return connection;
}

void cluster_client::discover_nodes() {
  if (std::exchange(has_learnt_, true))
    return;
  for (const auto& node : named_) {
    const auto until = steady_clock::now() + patience;
    const auto asked = send_to(node, {"/v1/status?local"}, until);
    if (asked.is_refusal)
      return;
    if (asked.connection)
      if (const auto text = asked.connection->read_all(until))
        return learn(json::parse(*text, nullptr, false));
  }
}

result<node_answer> cluster_client::get(const std::string& path, milliseconds silence) {
  return ask({{path}, silence});
}

result<node_answer> cluster_client::get_from(const endpoint& node, const std::string& path,
                                             milliseconds silence) {
  return ask({{path}, silence, {node}});
}

result<node_answer> cluster_client::post(const std::string& path, const json& body) {
  return ask({{path, body.dump()}, patience, {}, true});
}

result<node_answer> cluster_client::post_to(const endpoint& node, const std::string& path,
                                            const json& body) {
  return ask({{path, body.dump()}, patience, {node}, true});
}

result<node_answer> cluster_client::post_unprobed(const std::string& path, const json& body) {
  return ask({{path, body.dump()}, timeout_});
}

result<std::unique_ptr<node_connection>> cluster_client::open_stream(const std::string& path,
                                                                     std::vector<endpoint> whom) {
  endpoint from;
  return reach({{path}, patience, std::move(whom), true}, from);
}

result<endpoint> cluster_client::address_of(uint64_t node) {
  const auto status = get("/v1/status");
  if (!status)
    return status.reason();
  std::string known;
  for (const auto& x : list_of(status->fields, "nodes")) {
    const auto id = static_cast<uint64_t>(number_of(x, "node"));
    if (id == node && id == static_cast<uint64_t>(number_of(status->fields, "node")))
      return status->from; // It answers there, whatever address the others have for it.
    if (id == node)
      return caucus::parse_endpoint(text_of(x, "address"));
    known += (known.empty() ? "" : ", ") + std::to_string(id);
  }
  return error{errc::not_found,
               "the cluster has no node " + std::to_string(node) + "; its nodes are " + known};
}

result<node_answer> cluster_client::ask(const wish& x) {
  node_answer told;
  const auto connection = reach(x, told.from);
  if (!connection)
    return connection.reason();
  const auto lost = [&](const error& why) {
    const error told_why{errc::leadership_lost, to_string(told.from) + ": " + why.what};
    return x.request.body ? told_why : of_read(told_why);
  };
  auto text = (*connection)->read_all(steady_clock::now() + timeout_);
  if (!text)
    return lost(text.reason());
  told.text = text->substr(0, text->find_last_not_of("\r\n") + 1);
  told.fields = json::parse(told.text, nullptr, false);
  if (!told.fields.is_object())
    return lost({errc::malformed, "its answer isn't a Caucus node's; is this the right port?"});
  if (x.request.path == "/v1/status")
    learn(told.fields);
  return told;
}

result<std::unique_ptr<node_connection>> cluster_client::reach(const wish& x, endpoint& from) {
  const auto deadline = steady_clock::now() + timeout_;
  std::vector<std::pair<endpoint, error>> problems;
  std::optional<error> refusal;
  auto nodes = x.whom.empty() ? nodes_ : x.whom;
  std::vector<endpoint> silent;
  auto silence = x.silence;
  bool may_grow = x.whom.empty(); ///< By nodes that others know.
  for (size_t i = 0; i < nodes.size(); ++i) {
    auto tried = try_with(nodes[i], x, silence);
    if (tried.is == attempt::outcome::done) {
      from = nodes[i];
      if (const auto known = std::find(nodes_.begin(), nodes_.end(), from);
          x.whom.empty() && known != nodes_.end())
        std::rotate(nodes_.begin(), known, known + 1);
      return std::move(tried.connection);
    }
    if (tried.is == attempt::outcome::over) {
      if (!tried.is_refusal)
        tried.why.what = to_string(nodes[i]) + ": " + tried.why.what;
      return x.request.body ? tried.why : of_read(tried.why);
    }
    if (tried.is_refusal && may_grow && !std::exchange(has_learnt_, true))
      (void)get_from(nodes[i], "/v1/status"); // Others may know better.
    if (tried.is_refusal && (!refusal || refusal->code == errc::no_such_group))
      refusal = tried.why;
    problems.emplace_back(nodes[i], tried.why);
    if (tried.is == attempt::outcome::silent)
      silent.push_back(nodes[i]);
    for (const auto& learnt : may_grow ? nodes_ : std::vector<endpoint>{})
      if (std::find(nodes.begin(), nodes.end(), learnt) == nodes.end())
        nodes.push_back(learnt);
    const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
    if (i + 1 == nodes.size() && !silent.empty() && !refusal && left > x.silence) {
      // Nobody is quick. They get the rest of the time.
      nodes = std::exchange(silent, {});
      silence = left / static_cast<int>(nodes.size());
      std::erase_if(problems, [&](const auto& one) {
        return std::find(nodes.begin(), nodes.end(), one.first) != nodes.end();
      });
      may_grow = false;
      i = SIZE_MAX; // The first one comes next.
    }
  }
  if (!refusal && x.whom.size() == 1) // No other node could answer in its place.
    return error{errc::unreachable, to_string(x.whom.front()) + ": " + problems.back().second.what};
  if (!refusal)
    return nobody(problems);
  return x.request.body ? *refusal : of_read(*refusal);
}

cluster_client::attempt cluster_client::try_with(const endpoint& node, const wish& x,
                                                 milliseconds silence) {
  if (x.is_long) {
    const auto until = steady_clock::now() + silence;
    auto asked = send_to(node, {"/v1/status?local"}, until);
    if (asked.is != attempt::outcome::done) {
      asked.why = of_read(asked.why); // Nothing was executed.
      return asked;
    }
    (void)asked.connection->read_all(until);
    silence = timeout_;
  }
  return send_to(node, x.request, steady_clock::now() + silence);
}

cluster_client::attempt cluster_client::send_to(const endpoint& node, const node_request& x,
                                                time_point until) {
  using outcome = attempt::outcome;
  const auto lost = [&](const error& why) {
    return attempt{why.code == errc::timeout ? outcome::silent : outcome::elsewhere, why};
  };
  auto connection = connect(node, until);
  if (!connection)
    return lost({x.body ? errc::unreachable : connection.reason().code, connection.reason().what});
  auto done = (*connection)->send(x, until);
  const auto status = done ? (*connection)->read_status(until) : result<unsigned>{done.reason()};
  if (!status && x.body)
    return {outcome::over,
            {status.reason().code == errc::timeout ? errc::timeout : errc::leadership_lost,
             status.reason().what}};
  if (!status)
    return lost(status.reason());
  if (*status == 200)
    return {outcome::done, {}, false, *std::move(connection)};
  return read_refusal(**connection, *status, x, until);
}

cluster_client::attempt cluster_client::read_refusal(node_connection& from, unsigned status,
                                                     const node_request& x, time_point until) {
  const auto text = from.read_all(until);
  const auto told = text ? json::parse(*text, nullptr, false) : json{};
  const auto name = text_of(told, "error");
  auto code = caucus::parse_errc(name).value_or(errc::invalid_argument); // Such as `bad_request`.
  auto what = printable(text_of(told, "message")); // It may quote a name with a line end.
  if (what.empty())
    what = explain(code);
  if (name.empty()) { // A page for people, or somebody else's.
    what = text ? text->substr(0, std::min(text->find('\n'), size_t{300})) : "";
    what = "it answers with status " + std::to_string(status) + (what.empty() ? "" : ": " + what);
    code = status == 404 ? errc::version_mismatch : errc::invalid_argument;
    if (status == 404)
      what = "it has no page " + x.path.substr(0, x.path.find('?'))
             + "; does it run an older release of Caucus, or is this not its port for peers?";
  } else if (what.empty()) {
    what = name;
  }
  // Whoever can't tell what came of a change doesn't always have a code for that.
  if (x.body && status >= 500 && !is_not_executed(code) && !may_be_executed(code))
    code = errc::timeout;
  // After a failure, such as of a backup, only what changes nothing may be asked again.
  const bool may_do = is_of_this_node(code) || (status < 500 ? name.empty() : !x.body);
  return {
    may_do ? attempt::outcome::elsewhere : attempt::outcome::over, {code, what}, !name.empty()};
}

error cluster_client::nobody(const std::vector<std::pair<endpoint, error>>& problems) const {
  std::string text = problems.size() == 1 ? "" : "no node answers";
  for (const auto& [node, why] : problems)
    text += (problems.size() == 1 ? "" : "\n  ") + to_string(node) + ": " + why.what;
  if (!is_guess_ && problems.size() == 1)
    text += "\nIf this node is down, name another one of the cluster: --nodes HOST:PORT,…";
  if (is_guess_)
    text += "\nSay where the nodes are: --nodes HOST:PORT,… or the variable CAUCUS_NODES, with "
            "the addresses of --members";
  return {errc::unreachable, text};
}

void cluster_client::learn(const json& status) {
  has_learnt_ = true;
  if (!token_.empty() && !own_) // Nodes with tokens require TLS on the ports that they name.
    return;
  for (const auto& x : list_of(status, "nodes")) {
    const auto node = caucus::parse_endpoint(text_of(x, "address"));
    const bool is_usable = node && node->port != 0 && !is_unspecified(*node);
    if (is_usable && nodes_.size() < nodes_max
        && std::find(nodes_.begin(), nodes_.end(), *node) == nodes_.end())
      nodes_.push_back(*node);
  }
}

} // namespace caucus_tool
