#pragma once

#include "transport/tls/identity.hpp"

#include <array>
#include <functional>
#include <mutex>
#include <optional>

namespace caucus::tls {

/// Whether a process's certificate is good, and will stay so.
struct certificate_state {
  std::chrono::system_clock::time_point valid_until;
  bool has_expired = false;
  std::string expiry_warning{}; ///< Empty unless the end is near or past.
  std::string files_problem{}; ///< Why the files that are there now can't be used; empty: they can.

  [[nodiscard]] bool allows_restart() const { return !has_expired && files_problem.empty(); }
  /// Both texts; empty if all is well.
  [[nodiscard]] std::string warning() const {
    return files_problem + (files_problem.empty() || expiry_warning.empty() ? "" : "; ")
           + expiry_warning;
  }
};

/// This process's identity, as its files have it: who renews a certificate needn't restart anybody.
/// Files that can't be used are reported once and tried again, and the identity stays as it is.
/// Thread-safe.
class credentials {
public:
  struct notice {
    bool is_warning = false;
    std::string what;
  };
  using reporter = std::function<void(const notice&)>;
  using time_point = std::chrono::system_clock::time_point;

  /// `is_optional`: who has no TLS is welcome as well. `report` is called by `look`, and here.
  static result<std::shared_ptr<credentials>> open(const identity_files& files, bool is_optional,
                                                   reporter report);

  [[nodiscard]] identity_ptr current() const;
  [[nodiscard]] bool is_optional() const noexcept { return is_optional_; }

  [[nodiscard]] certificate_state state(time_point now = std::chrono::system_clock::now()) const;
  /// This process is that node. Renewed files that others would refuse for it aren't used.
  void expect(expected_node self);

  /// Something that whoever runs this program should know.
  void warn(const std::string& what) const { report_({true, what}); }

  /// Reads files that have changed, and tells of what ends soon. To be called every now and then;
  /// mostly it does nothing.
  void look(time_point now = std::chrono::system_clock::now());

private:
  /// Changes with whatever is done to a file; all 0: it isn't there.
  using trace = std::array<int64_t, 6>;
  using traces = std::array<trace, 3>;

  credentials(identity_files files, bool is_optional, reporter report)
    : files_{std::move(files)}, is_optional_{is_optional}, report_{std::move(report)} {}
  [[nodiscard]] traces look_at_files() const;
  void read(const traces& now);
  void warn_of_end(time_point now);
  void warn_of_readers() const;
  void report_revocation_lists() const;

  const identity_files files_;
  const bool is_optional_;
  const reporter report_;

  mutable std::mutex mutex_;
  identity_ptr current_;
  std::string files_problem_;

  std::mutex look_mutex_; ///< For all below.
  std::optional<time_point> looked_;
  traces seen_{}; ///< Last time; they are read when nobody writes them any more.
  traces read_{}; ///< When they were read, well or not.
  std::optional<time_point> warned_;
  std::optional<expected_node> self_;
  bool was_refused_ = false;
};

using credentials_ptr = std::shared_ptr<credentials>;

} // namespace caucus::tls
