#include "apps/caucus/cluster/command_builder.hpp"

#include "apps/serving/number_option.hpp"

namespace caucus_tool {

using serving::whole_number;

namespace {

/// Returns an error message if the value of `--nodes` has no address, as when a script passes an
/// unset variable. Falling back to the default could send the command to another cluster.
/// Malformed addresses are reported by `cluster_options::make_client`.
std::string check_nodes_not_empty(const std::string& list) {
  const auto addresses = cluster_access::parse_nodes(list);
  return addresses && addresses->empty() ? "the list is empty; expected HOST:PORT,…" : "";
}

} // namespace

void command_builder::add_connection_options(uint64_t timeout_ms) const {
  options_->timeout_ms = timeout_ms;
  current_
    ->add_option(
      "--nodes", options_->nodes,
      "addresses of nodes, as in --join-at or --members: HOST:PORT,…; one is enough [default: "
      "CAUCUS_NODES, else the file's, else 127.0.0.1:7101]")
    ->type_name("LIST")
    ->check(check_nodes_not_empty);
  current_
    ->add_option("--config", options_->config,
                 "file with nodes=LIST, tls-cert=FILE, … [default ~/.config/caucus/nodes]")
    ->type_name("FILE");
  current_->add_option("--tls-cert", options_->tls.certificate, "PEM file with your certificate")
    ->type_name("FILE");
  current_->add_option("--tls-key", options_->tls.key, "PEM file with the key of that certificate")
    ->type_name("FILE");
  current_
    ->add_option("--tls-ca", options_->tls.authorities,
                 "PEM file with the authorities that certify the cluster")
    ->type_name("FILE");
  current_->add_flag_callback(
    "--tls-without-roles", [options = options_] { options->tls.requires_role = false; },
    "the nodes' certificates name no role, like those that were made for etcd");
  current_
    ->add_option("--token-file", options_->token_file,
                 "file with your token, in place of a certificate; with TLS it needs --tls-ca")
    ->type_name("FILE");
  current_
    ->add_option("--timeout", options_->timeout_ms,
                 "milliseconds until the command gives up [default " + std::to_string(timeout_ms)
                   + "]")
    ->type_name("MS")
    ->transform(whole_number<uint64_t>(1))
    ->check(CLI::Range(1, 3'600'000));
}

CLI::Option* command_builder::add_node_argument(const char* help) const {
  return current_->add_option("NODE", options_->node, help)->transform(whole_number<uint64_t>(1));
}

} // namespace caucus_tool
