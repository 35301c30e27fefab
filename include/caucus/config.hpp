#pragma once

#include "caucus/node.hpp"

#include <caf/exec_main.hpp> // CAF_MAIN

#include <istream>
#include <memory>
#include <string>
#include <vector>

namespace caucus {

class caf_file;

/// A configuration for CAF's main with everything that a node can be told, on the command line or
/// in CAF's configuration file: `--data`, `--id`, `--members`, `--join`, `--join-at`, `--cluster`,
/// `--cluster-file`, `--listen`, what mends a broken cluster, and the numbers and switches of
/// `option_table()` as `--caucus.tick-ms`. Without any of them: a node of its own in ./caucus-data.
///
///     void caf_main(caf::actor_system& system, const caucus::config&) {
///       auto node = caucus::node::start(system);
class config : public caf::actor_system_config {
public:
  config();
  config(config&&) = default;
  ~config() override; // In the library, so that programs needn't compile it.

  /// As CAF's own, which CAF's main calls, but more is understood, on the command line (`--id 2`,
  /// `--join=false`) and in the file (UTF-16, a byte-order mark, comments of any kind); and what
  /// CAF would drop without a word is refused. `file`: instead of CAF's usual one.
  caf::error parse(int argc, char** argv, const char* file = nullptr);
  caf::error parse(int argc, char** argv, std::istream& file);
  caf::error parse(std::vector<std::string> words, const char* file = nullptr);
  caf::error parse(std::vector<std::string> words, std::istream& file);

  /// What was told; the error names the option.
  [[nodiscard]] result<node_options> node() const;

private:
  /// What CAF ignores in its configuration file: values of another type, names that it doesn't
  /// know.
  [[nodiscard]] result<void> check_file() const;
  [[nodiscard]] result<void> check_section(const caf::config_value::dictionary& all,
                                           const std::string& section, const caf_file& file) const;
  caf::error parse_words(const std::vector<std::string>& words, const char* usual_file,
                         std::istream* file);
  void add_listed_options();
  result<void> set_texts(node_options& x) const;
  void take_sections(const caf::config_value::dictionary& all, const std::string& section);

  std::string data_ = "caucus-data";
  uint64_t id_ = 1;
  std::string members_;
  std::string cluster_;
  std::string cluster_file_;
  bool join_ = false;
  std::string join_at_;
  std::string advertise_;
  std::string listen_;
  std::string begin_anew_;
  std::string accept_change_;
  std::string restore_;
  std::string restore_group_;
  bool force_new_cluster_ = false;
  uint64_t force_again_ = 0;
  bool require_state_ = false;
  bool require_empty_ = false;
  std::string tls_cert_;
  std::string tls_key_;
  std::string tls_ca_;
  bool tls_optional_ = false;
  std::string admin_;
  std::string log_level_;
  std::string peer_transport_;
  node_options numbers_;                 ///< Only those of `option_table()`.
  std::shared_ptr<const caf_file> file_; ///< That was parsed, if any.
  std::string tokens_file_;
  std::string allow_origins_;
  std::map<std::string, std::string> service_texts_; ///< By option.
  std::string zone_;
};

} // namespace caucus
