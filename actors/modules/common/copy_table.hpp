#pragma once

#include "actors/messaging/formats.hpp"
#include "actors/records/write_list.hpp"

namespace caucus::modules {

/// Names something that a module keeps beside its records. Each defines its own in `heads`.
enum class head_id : char {};

/// How the modules of a shard follow the outcomes that their replica copies (ADR 0079). Only the
/// modules of the leader's draft have run the command.
class copy_table final : public records::write_observer {
public:
  using value = records::record_store::value;
  using record_watcher =
    std::function<void(std::string_view key, const value& before, const value& after)>;

  /// `see` is called before each copied record of this key space is written.
  void watch(messaging::key_space space, record_watcher see) {
    watchers_.emplace_back(static_cast<char>(space), std::move(see));
  }
  /// Small values, which are logged whenever one of them has changed.
  void add_values(head_id id, auto&... values) {
    add_head(
      id,
      [&values..., last = std::string{}](std::string& to) mutable {
        static_cast<void>(archive_writer{to}(values...));
        if (to == last)
          to.clear();
        else
          last = to;
      },
      [&values...](std::string_view bytes) {
        if (archive_reader{bytes}(values...))
          throw std::runtime_error{"the writes of an entry don't decode"};
      });
  }
  /// `take` returns an optional with what the draft's last command has changed, and `copy` gets its
  /// value on each replica.
  void add_changes(head_id id, auto take, auto copy) {
    using changes = typename decltype(take())::value_type;
    add_head(
      id,
      [take](std::string& to) {
        if (const auto taken = take())
          static_cast<void>(archive_writer{to}(*taken));
      },
      [copy](std::string_view bytes) { copy(messaging::decode<changes>(bytes)); });
  }

  /// In a draft, after each command.
  void write_heads(records::write_list& into);
  void on_record(std::string_view key, const value& before, const value& after) override;
  void on_head(char id, std::string_view content) override;

private:
  struct head {
    head_id id;
    std::function<void(std::string&)> write; ///< Writes nothing if it hasn't changed.
    std::function<void(std::string_view)> copy;
  };

  void add_head(head_id id, decltype(head::write) write, decltype(head::copy) copy);

  std::vector<std::pair<char, record_watcher>> watchers_;
  std::vector<head> heads_;
  std::string buffer_;
};

} // namespace caucus::modules
