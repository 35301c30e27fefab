#include "apps/caucus/cert/cert_commands.hpp"

#include "apps/caucus/cert/authority_files.hpp"
#include "apps/caucus/text/for_shell.hpp"
#include "apps/serving/number_option.hpp"
#include "transport/tls/certificate_summary.hpp"
#include "transport/tls/certified_host.hpp"

#include <algorithm>
#include <iostream>
#include <random>
#include <sys/stat.h>

namespace caucus_tool {

using caucus::node_id;
using caucus::result;
using caucus::tls::certificate_maker;
using caucus::tls::holder;

namespace {

constexpr int authority_days = 3650;
constexpr int signed_days = 730;
constexpr int days_max = 36500;

/// What was written on the command line.
struct cert_line {
  std::string folder;
  bool may_replace = false;
  int days = 0;
  std::string authority = "ca.pem";
  std::string authority_key;
  std::vector<std::string> hosts;
  uint64_t id = 0;
  std::string name;
};

int fail(const std::string& why) {
  std::cerr << "caucus: " << why << '\n';
  return 1;
}

/// `company.pem`: `company-key.pem`, beside it.
std::string key_beside(const std::string& certificate) {
  const auto name = certificate.rfind('/') + 1; // npos + 1 is 0.
  const auto dot = certificate.rfind('.');
  return certificate.substr(0, dot != certificate.npos && dot > name ? dot : certificate.npos)
         + "-key.pem";
}

result<void> write(const cert_line& line, const file_pair& files,
                   const certificate_maker::made& x) {
  if (!line.folder.empty())
    (void)::mkdir(line.folder.c_str(), 0777); // If that fails, the first file says why.
  return files.write({x.certificate, x.key}, line.may_replace);
}

int fail_to_write(const caucus::error& reason, const std::string& loss) {
  return fail(
    reason.what
    + (reason.code == caucus::errc::already_exists
         ? ", and nothing was written; --out names another folder, --force replaces the file" + loss
         : ""));
}

/// Refusals name the authority, so two of the same day must differ.
std::string new_authority_name() {
  std::random_device chance;
  return "caucus authority " + to_date(std::chrono::system_clock::now()) + " no. "
         + std::to_string(chance() % 1'000'000'000);
}

int run_ca(const cert_line& line) {
  constexpr auto loss =
    ", and nodes that trust the new authority refuse all that the old one signed";
  const auto files = file_pair::named(line.folder, "ca");
  if (auto free = files.check_absent(); !free && !line.may_replace)
    return fail_to_write(free.reason(), loss);
  const auto made = certificate_maker::make_authority(new_authority_name(),
                                                      certificate_maker::days_from_now(line.days));
  if (!made)
    return fail(made.reason().what);
  if (auto done = write(line, files, *made); !done)
    return fail_to_write(done.reason(), loss);
  std::cout << "made " << files.certificate << ", an authority, valid until "
            << to_date(made->valid.end) << "\nmade " << files.key
            << ", its key: whoever has it can let in anybody, so keep it off the nodes\n"
               "next, for each node: caucus cert node HOST"
            << (line.folder.empty() ? "" : " --ca " + for_shell(files.certificate)) << '\n';
  return 0;
}

/// Makes what the authority signs, for a node or a client.
int run_signed(const cert_line& line, const std::string& stem,
               const certificate_maker::request& wanted, const std::string& whom) {
  const auto files = file_pair::named(line.folder, stem);
  if (auto free = files.check_absent(); !free && !line.may_replace)
    return fail_to_write(free.reason(), "");
  const auto key = line.authority_key.empty() ? key_beside(line.authority) : line.authority_key;
  const auto authority = read_authority({line.authority, key});
  if (!authority)
    return fail(authority.reason().what);
  const auto made = authority->make(wanted);
  if (!made)
    return fail(made.reason().what);
  if (auto done = write(line, files, *made); !done)
    return fail_to_write(done.reason(), "");
  std::cout << "made " << files.certificate << " and " << files.key << "\nfor " << whom
            << "\nvalid until " << to_date(made->valid.end)
            << (made->valid.end < wanted.valid.end - std::chrono::hours{1}
                  ? ", when the authority itself expires"
                  : "")
            << "\noptions: --tls-cert " << for_shell(files.certificate) << " --tls-key "
            << for_shell(files.key) << " --tls-ca " << for_shell(line.authority) << '\n';
  return 0;
}

int run_node(const cert_line& line) {
  const auto host = caucus::tls::certified_host::parse(line.hosts.front());
  if (!host)
    return fail(host.reason().what);
  auto whom = line.id == 0 ? std::string{"a node at"} : "node " + std::to_string(line.id) + " at";
  for (const auto& text : line.hosts)
    if (const auto one = caucus::tls::certified_host::parse(text))
      whom += " " + one->name;
  // A common name may be shorter than a host's; the hosts that count are the alternative names.
  return run_signed(line, "node-" + host->name,
                    {{holder::role::node, node_id{line.id}},
                     host->name.substr(0, 64),
                     line.hosts,
                     certificate_maker::days_from_now(line.days)},
                    whom);
}

int run_client(const cert_line& line) {
  return run_signed(
    line, "client-" + line.name,
    {{holder::role::client, {}}, line.name, {}, certificate_maker::days_from_now(line.days)},
    "the client " + line.name);
}

int run_caller(const cert_line& line) {
  return run_signed(
    line, "caller-" + line.name,
    {{holder::role::caller, {}}, line.name, {}, certificate_maker::days_from_now(line.days)},
    "the caller " + line.name + ", which reaches only exposed messages");
}

std::string describe(const caucus::tls::certificate_summary& x) {
  if (x.is_authority)
    return "an authority, which signs others";
  if (!x.whom)
    return "whom, it doesn't say: no node lets it in";
  if (x.whom->is == holder::role::client)
    return "a client";
  if (x.whom->is == holder::role::caller)
    return "a caller, which reaches only exposed messages";
  return x.whom->id ? "node " + std::to_string(x.whom->id.value()) + " alone" : "any node";
}

int run_show(const cert_line& line) {
  const auto file = read_pem(line.name);
  if (!file)
    return fail(file.reason().what);
  const auto all = caucus::tls::certificate_summary::read_all(*file);
  if (!all)
    return fail(all.reason().what);
  const auto now = std::chrono::system_clock::now();
  for (const auto& x : *all) {
    std::cout << "name    " << x.name << "\nfor     " << describe(x) << '\n';
    for (const auto& host : x.hosts)
      std::cout << "host    " << host << '\n';
    std::cout << "from    " << x.issuer << "\nvalid   " << to_date(x.valid.begin) << " to "
              << to_date(x.valid.end)
              << (x.valid.end <= now    ? ": it has expired"
                  : x.valid.begin > now ? ": not yet"
                                        : "")
              << (&x == &all->back() ? "\n" : "\n\n");
  }
  return 0;
}

/// Each command has its own values: they outlive the parser's callbacks.
std::shared_ptr<cert_line> add(CLI::App& cert, command& chosen, const char* name, const char* help,
                               int (*run)(const cert_line&)) {
  auto line = std::make_shared<cert_line>();
  cert.add_subcommand(name, help)->callback([&chosen, line, run] {
    chosen = [line, run] { return run(*line); };
  });
  return line;
}

void describe_files(CLI::App& app, cert_line& line, int days) {
  line.days = days;
  app.add_option("--out", line.folder, "folder for the new files [default: the current one]")
    ->type_name("DIR");
  app
    .add_option("--days", line.days,
                "how long the certificate is valid [default " + std::to_string(days) + "]")
    ->type_name("N")
    ->transform(serving::whole_number<int>(1))
    ->check(CLI::Range(1, days_max));
  app.add_flag("--force", line.may_replace, "replace files that exist");
}

void describe_signer(CLI::App& app, cert_line& line) {
  app.add_option("--ca", line.authority, "the authority's certificate [default ca.pem]")
    ->type_name("FILE");
  app
    .add_option("--ca-key", line.authority_key,
                "its key [default: beside it, ca-key.pem for ca.pem]")
    ->type_name("FILE");
}

} // namespace

void describe_cert(CLI::App& app, command& chosen) {
  auto* cert = app.add_subcommand("cert", "make and show certificates");
  cert->require_subcommand(1);

  auto line =
    add(*cert, chosen, "ca",
        "make an authority: ca.pem, which all nodes and clients get, and ca-key.pem", run_ca);
  describe_files(*cert->get_subcommand("ca"), *line, authority_days);

  line = add(*cert, chosen, "node", "make a node's certificate: node-HOST.pem, node-HOST-key.pem",
             run_node);
  auto* node = cert->get_subcommand("node");
  node
    ->add_option("HOST", line->hosts,
                 "where others reach the node: names and addresses, as in --members; "
                 "*.example.org stands for all names of that form")
    ->required();
  node->add_option("--id", line->id, "for the node with this id alone")
    ->type_name("N")
    ->transform(serving::whole_number<uint64_t>(1));
  describe_signer(*node, *line);
  describe_files(*node, *line, signed_days);

  line = add(*cert, chosen, "client",
             "make a client's certificate: client-NAME.pem, client-NAME-key.pem", run_client);
  auto* client = cert->get_subcommand("client");
  client->add_option("NAME", line->name, "the person or program, in any words")->required();
  describe_signer(*client, *line);
  describe_files(*client, *line, signed_days);

  line = add(*cert, chosen, "caller",
             "make a certificate for exposed messages only: caller-NAME.pem, caller-NAME-key.pem",
             run_caller);
  auto* caller = cert->get_subcommand("caller");
  caller->add_option("NAME", line->name, "the person or program, in any words")->required();
  describe_signer(*caller, *line);
  describe_files(*caller, *line, signed_days);

  line = add(*cert, chosen, "show", "tell for whom a certificate is, and until when", run_show);
  cert->get_subcommand("show")
    ->add_option("FILE", line->name, "the certificate, or several")
    ->required();
}

} // namespace caucus_tool
