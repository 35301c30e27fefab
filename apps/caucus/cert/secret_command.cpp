#include "apps/caucus/cert/secret_command.hpp"

#include "apps/caucus/text/shell_quote.hpp"
#include "base/secret_text.hpp"
#include "transport/tls/secret.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

int run_secret(const std::string& path) {
  using caucus::tls::secret;
  if (caucus::looks_like_secret(path))
    throw failure{2, "FILE looks like a secret: give the name of a file for a new secret"};
  if (const auto created = secret::create_file(path); !created)
    throw failure{1, created.reason().what
                       + (created.reason().code == caucus::errc::already_exists
                            ? ", and nodes may depend on it: name another file"
                            : "")};
  const auto secrets = secret::read_file(path);
  if (!secrets)
    throw failure{1, secrets.reason().what};
  std::cout << "made " << path << ", with the fingerprint " << secrets->front().fingerprint()
            << "\nwhoever has it can do anything, so give it only to nodes and administrators"
            << "\noptions: --secret-file " << shell_quote(path) << '\n';
  return 0;
}

} // namespace

void add_secret_command(CLI::App& app, command& selected) {
  auto* subcommand =
    app.add_subcommand("secret", "make the secret that a cluster's nodes and administrators share");
  const auto path = std::make_shared<std::string>();
  subcommand->add_option("FILE", *path, "the new file, which only you can read")->required();
  subcommand->callback([&selected, path] { selected = [path] { return run_secret(*path); }; });
}

} // namespace caucus_tool
