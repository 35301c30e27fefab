#pragma once

#include "actors/modules/common/machine_module.hpp"
#include "actors/modules/dead_letters/commands.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space dead_letter{'d'};

} // namespace caucus::key_spaces

namespace caucus::modules {

/// The messages, timers and outside calls that have failed without anybody to tell. They stay until
/// an operator retries or discards them.
class dead_letters final : public machine_module {
public:
  /// What a snapshot has besides the records.
  struct counters {
    uint64_t last_id = 0;
    uint64_t size = 0;
  };

  explicit dead_letters(machine_context& context) : context_{context} {}

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override;
  void publish(actor_gauge& gauge) override;
  void count_unexported(std::map<std::string, uint64_t>& counts) const override {
    counts["dead_letters"] = head.size;
  }
  void describe_actor(std::string_view actor, nlohmann::json& page) const override;

  void add(messaging::envelope x, std::string reason, bool is_in_doubt);
  /// A lost history may have sent the outside calls among the letters up to this id.
  void doubt_calls_up_to(uint64_t id) noexcept { last_restored_id_ = id; }

  counters head;
  // The modules that send set these, for a retry. The second returns false if it has no room.
  std::function<void(messaging::envelope, bool is_in_doubt)> resend_message;
  std::function<bool(messaging::envelope)> resend_effect;

private:
  [[nodiscard]] messaging::dead_letter decode(std::string_view stored) const;
  /// One page of those from this id on.
  [[nodiscard]] std::vector<messaging::dead_letter> list(uint64_t first) const;
  /// Returns the number of letters that it has removed.
  result<uint64_t> retry_or_discard(const messaging::dead_letter_order& order);
  void report(uint64_t id) const;

  machine_context& context_;
  uint64_t last_restored_id_ = 0;
  uint64_t unreported_id_ = 0; ///< Of the newest letter since the last `publish`.
  int64_t next_line_ns_ = 0;
};

} // namespace caucus::modules
