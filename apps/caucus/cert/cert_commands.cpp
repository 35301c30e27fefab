#include "apps/caucus/cert/cert_commands.hpp"

#include "apps/caucus/cert/authority_files.hpp"
#include "apps/caucus/text/shell_quote.hpp"
#include "apps/serving/number_option.hpp"
#include "base/secret_text.hpp"
#include "transport/tls/certificate_summary.hpp"
#include "transport/tls/certified_host.hpp"
#include "transport/tls/user_secret.hpp"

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
constexpr int certificate_days = 730;
constexpr int days_max = 36500;

/// The parsed arguments of a `caucus cert` subcommand.
struct cert_options {
  std::string folder;
  bool may_replace = false;
  int days = 0;
  std::string authority = "ca.pem";
  std::string authority_key;
  std::string secret_file;
  bool names_authority = false; ///< `--ca` or `--ca-key` was given.
  std::vector<std::string> hosts;
  uint64_t id = 0;
  std::string name;
  std::vector<std::string> roles;
};

int fail(const std::string& message) {
  std::cerr << "caucus: " << caucus::without_secrets(message) << '\n';
  return 1;
}

/// The default path of a certificate's key: `company-key.pem` for `company.pem`.
std::string default_key_path(const std::string& certificate) {
  const auto name_start = certificate.rfind('/') + 1; // Without a slash, npos + 1 is 0.
  const auto dot = certificate.rfind('.');
  return certificate.substr(0, dot != certificate.npos && dot > name_start ? dot : certificate.npos)
         + "-key.pem";
}

result<void> write_files(const cert_options& options, const file_pair& files,
                         const certificate_maker::made& issued) {
  // If `mkdir` fails, writing the first file reports the reason.
  if (!options.folder.empty())
    (void)::mkdir(options.folder.c_str(), 0777);
  return files.write({issued.certificate, issued.key}, options.may_replace);
}

/// Reports a failed write. `force_warning` says what else `--force` would cause.
int fail_to_write(const caucus::error& reason, const std::string& force_warning) {
  return fail(
    reason.what
    + (reason.code == caucus::errc::already_exists
         ? ", and nothing was written; --out names another folder, --force replaces the file"
             + force_warning
         : ""));
}

/// TLS errors name the authority, so two authorities created on the same day need different names.
std::string new_authority_name() {
  std::random_device entropy;
  return "caucus authority " + format_date(std::chrono::system_clock::now()) + " no. "
         + std::to_string(entropy() % 1'000'000'000);
}

/// Empty if the certificates come from an authority's files.
std::string secret_file_of(const cert_options& options) {
  return options.secret_file.empty() && !options.names_authority
           ? caucus::tls::secret_file_in_environment()
           : options.secret_file;
}

std::string trusted_file_of(const cert_options& options) {
  return secret_file_of(options).empty() ? options.authority
                                         : file_pair::named(options.folder, "ca").certificate;
}

/// Also writes `ca.pem`, without a key, if that is needed.
result<certificate_maker> open_secret(const cert_options& options) {
  // If `mkdir` fails, writing the file reports the reason.
  if (!options.folder.empty())
    (void)::mkdir(options.folder.c_str(), 0777);
  return export_authorities(secret_file_of(options), trusted_file_of(options));
}

int run_ca(const cert_options& options) {
  if (const auto secret_file = secret_file_of(options); !secret_file.empty()) {
    if (const auto authority = open_secret(options); !authority)
      return fail(authority.reason().what);
    std::cout << "made " << trusted_file_of(options) << ", with the authorities of " << secret_file
              << "; anybody may have it\n";
    return 0;
  }
  constexpr auto force_warning =
    ", and nodes that trust the new authority refuse all that the old one signed";
  const auto files = file_pair::named(options.folder, "ca");
  if (auto absent = files.check_absent(); !absent && !options.may_replace)
    return fail_to_write(absent.reason(), force_warning);
  const auto issued = certificate_maker::make_authority(
    new_authority_name(), certificate_maker::days_from_now(options.days));
  if (!issued)
    return fail(issued.reason().what);
  if (auto written = write_files(options, files, *issued); !written)
    return fail_to_write(written.reason(), force_warning);
  std::cout << "made " << files.certificate << ", an authority, valid until "
            << format_date(issued->valid.end) << "\nmade " << files.key
            << ", its key: whoever has it can let in anybody, so keep it off the nodes\n"
               "next, for each node: caucus cert node HOST"
            << (options.folder.empty() ? "" : " --ca " + shell_quote(files.certificate)) << '\n';
  return 0;
}

/// Issues and writes the certificate of a node, client or caller. `subject` describes its holder in
/// the output.
int issue_certificate(const cert_options& options, const std::string& stem,
                      const certificate_maker::request& request, const std::string& subject) {
  const auto files = file_pair::named(options.folder, stem);
  if (auto absent = files.check_absent(); !absent && !options.may_replace)
    return fail_to_write(absent.reason(), "");
  const auto key =
    options.authority_key.empty() ? default_key_path(options.authority) : options.authority_key;
  const auto authority = secret_file_of(options).empty() ? read_authority({options.authority, key})
                                                         : open_secret(options);
  if (!authority)
    return fail(authority.reason().what);
  const auto issued = authority->make(request);
  if (!issued)
    return fail(issued.reason().what);
  if (auto written = write_files(options, files, *issued); !written)
    return fail_to_write(written.reason(), "");
  std::cout << "made " << files.certificate << " and " << files.key << "\nfor " << subject
            << "\nvalid until " << format_date(issued->valid.end)
            << (issued->valid.end < request.valid.end - std::chrono::hours{1}
                  ? ", when the authority itself expires"
                  : "")
            << "\noptions: --tls-cert " << shell_quote(files.certificate) << " --tls-key "
            << shell_quote(files.key) << " --tls-ca " << shell_quote(trusted_file_of(options))
            << '\n';
  return 0;
}

int run_node(const cert_options& options) {
  const auto host = caucus::tls::certified_host::parse(options.hosts.front());
  if (!host)
    return fail(host.reason().what);
  auto subject =
    options.id == 0 ? std::string{"a node at"} : "node " + std::to_string(options.id) + " at";
  for (const auto& text : options.hosts)
    if (const auto parsed = caucus::tls::certified_host::parse(text))
      subject += " " + parsed->name;
  // The common name is limited to 64 bytes. TLS verifies hosts by the subject alternative names,
  // which are complete.
  return issue_certificate(options, "node-" + host->name,
                           {{holder::role::node, node_id{options.id}},
                            host->name.substr(0, 64),
                            options.hosts,
                            certificate_maker::days_from_now(options.days)},
                           subject);
}

int run_client(const cert_options& options) {
  return issue_certificate(
    options, "client-" + options.name,
    {{holder::role::client, {}}, options.name, {}, certificate_maker::days_from_now(options.days)},
    "the client " + options.name);
}

std::string describe_reach(const holder& caller) {
  return caller.caller_roles.empty() ? ", which reaches only exposed messages"
                                     : ", which reaches exposed messages and those for the roles "
                                         + caucus::tls::join_caller_roles(caller.caller_roles);
}

int run_caller(const cert_options& options) {
  holder caller{holder::role::caller, {}};
  if (!options.roles.empty()) {
    auto roles = caucus::tls::parse_caller_roles(caucus::tls::join_caller_roles(options.roles));
    if (!roles)
      return fail("--role: " + roles.reason().what);
    caller.caller_roles = *std::move(roles);
  }
  return issue_certificate(
    options, "caller-" + options.name,
    {caller, options.name, {}, certificate_maker::days_from_now(options.days)},
    "the caller " + options.name + describe_reach(caller));
}

std::string describe_holder(const caucus::tls::certificate_summary& summary) {
  if (summary.is_authority)
    return "an authority, which signs others";
  if (!summary.whom)
    return "whom, it doesn't say: no node lets it in";
  if (summary.whom->is == holder::role::client)
    return "a client";
  if (summary.whom->is == holder::role::caller)
    return "a caller" + describe_reach(*summary.whom);
  return summary.whom->id ? "node " + std::to_string(summary.whom->id.value()) + " alone"
                          : "any node";
}

int run_show(const cert_options& options) {
  const auto file = read_pem(options.name);
  if (!file)
    return fail(file.reason().what);
  const auto summaries = caucus::tls::certificate_summary::read_all(*file);
  if (!summaries)
    return fail(summaries.reason().what);
  const auto now = std::chrono::system_clock::now();
  for (const auto& summary : *summaries) {
    std::cout << "name    " << summary.name << "\nfor     " << describe_holder(summary) << '\n';
    for (const auto& host : summary.hosts)
      std::cout << "host    " << host << '\n';
    std::cout << "from    " << summary.issuer << "\nvalid   " << format_date(summary.valid.begin)
              << " to " << format_date(summary.valid.end)
              << (summary.valid.end <= now    ? ": it has expired"
                  : summary.valid.begin > now ? ": not yet"
                                              : "")
              << (&summary == &summaries->back() ? "\n" : "\n\n");
  }
  return 0;
}

/// Adds a subcommand and returns its options. They are shared with the action, which runs after the
/// parser's callback has returned.
std::shared_ptr<cert_options> add_cert_command(CLI::App& cert, command& selected, const char* name,
                                               const char* help, int (*run)(const cert_options&)) {
  auto options = std::make_shared<cert_options>();
  cert.add_subcommand(name, help)->callback([&selected, options, run] {
    selected = [options, run] { return run(*options); };
  });
  return options;
}

void add_output_options(CLI::App& app, cert_options& options, int days) {
  options.days = days;
  app.add_option("--out", options.folder, "folder for the new files [default: the current one]")
    ->type_name("DIR");
  app
    .add_option("--days", options.days,
                "how long the certificate is valid [default " + std::to_string(days) + "]")
    ->type_name("N")
    ->transform(serving::whole_number<int>(1, days_max));
  app.add_flag("--force", options.may_replace, "replace files that exist");
}

CLI::Option* add_secret_option(CLI::App& app, cert_options& options) {
  return app
    .add_option("--secret-file", options.secret_file,
                "use the authority of the cluster's secret, and write its ca.pem [default: "
                "CAUCUS_SECRET_FILE]")
    ->type_name("FILE");
}

void add_authority_options(CLI::App& app, cert_options& options) {
  auto* const secret = add_secret_option(app, options);
  for (auto* option :
       {app.add_option("--ca", options.authority, "the authority's certificate [default ca.pem]"),
        app.add_option("--ca-key", options.authority_key,
                       "its key [default: beside it, ca-key.pem for ca.pem]")})
    option->type_name("FILE")->excludes(secret)->each(
      [&options](const std::string&) { options.names_authority = true; });
}

} // namespace

void add_cert_commands(CLI::App& app, command& selected) {
  auto* cert = app.add_subcommand("cert", "make and show certificates");
  cert->require_subcommand(1);

  auto options = add_cert_command(
    *cert, selected, "ca",
    "make an authority: ca.pem, which all nodes and clients get, and ca-key.pem", run_ca);
  add_secret_option(*cert->get_subcommand("ca"), *options);
  add_output_options(*cert->get_subcommand("ca"), *options, authority_days);

  options =
    add_cert_command(*cert, selected, "node",
                     "make a node's certificate: node-HOST.pem, node-HOST-key.pem", run_node);
  auto* node = cert->get_subcommand("node");
  node
    ->add_option("HOST", options->hosts,
                 "where others reach the node: names and addresses, as in --members; "
                 "*.example.org stands for all names of that form")
    ->required();
  node->add_option("--id", options->id, "for the node with this id alone")
    ->type_name("N")
    ->transform(serving::whole_number<uint64_t>(1));
  add_authority_options(*node, *options);
  add_output_options(*node, *options, certificate_days);

  options = add_cert_command(*cert, selected, "client",
                             "make a client's certificate: client-NAME.pem, client-NAME-key.pem",
                             run_client);
  auto* client = cert->get_subcommand("client");
  client->add_option("NAME", options->name, "the person or program, in any words")->required();
  add_authority_options(*client, *options);
  add_output_options(*client, *options, certificate_days);

  options = add_cert_command(
    *cert, selected, "caller",
    "make a certificate for exposed messages only: caller-NAME.pem, caller-NAME-key.pem",
    run_caller);
  auto* caller = cert->get_subcommand("caller");
  caller->add_option("NAME", options->name, "the person or program, in any words")->required();
  caller
    ->add_option("--role", options->roles,
                 "also for messages with this allow_role; may be repeated")
    ->type_name("ROLE")
    ->allow_extra_args(false);
  add_authority_options(*caller, *options);
  add_output_options(*caller, *options, certificate_days);

  options = add_cert_command(*cert, selected, "show",
                             "tell for whom a certificate is, and until when", run_show);
  cert->get_subcommand("show")
    ->add_option("FILE", options->name, "the certificate, or several")
    ->required();
}

} // namespace caucus_tool
