#include "persistence/database/generation_folder.hpp"

#include "persistence/database/rocks_database.hpp"

#include <charconv>
#include <format>
#include <functional>
#include <regex>

namespace caucus::persistence {

namespace {

auto with_directory(const std::weak_ptr<directory>& in, const auto& use)
  -> decltype(use(*in.lock())) {
  if (const auto dir = in.lock())
    return use(*dir);
  return error{errc::stopping, "the node is stopped"};
}

std::string generation_prefix(uint64_t number) {
  return std::format("{}{}-", database_prefix, number);
}

/// False for an operator's own file, such as `db-2027-01-10.tar`.
bool is_file_of(std::string_view prefix, std::string_view name) {
  static const std::regex own_names{
    R"((CURRENT|IDENTITY|LOCK|RESERVE|(MANIFEST|OPTIONS|DROPPED)-\d+)"
    R"(|(loading-\d+|\d{6,})\.(sst|log|dbtmp))(\.dbtmp)?(\.tmp)?)"};
  return name.starts_with(prefix)
         && std::regex_match(name.begin() + prefix.size(), name.end(), own_names);
}

class generation_folder final : public directory {
public:
  generation_folder(std::weak_ptr<directory> in, uint64_t number)
    : in_{std::move(in)}, prefix_{generation_prefix(number)} {}

  [[nodiscard]] std::string path() const override { return prefix_; }
  result<std::vector<std::string>> list() override {
    auto names = with_directory(in_, std::mem_fn(&directory::list));
    if (names) {
      std::erase_if(*names, [this](const auto& x) { return !is_file_of(prefix_, x); });
      for (auto& name : *names)
        name.erase(0, prefix_.size());
    }
    return names;
  }
  result<std::unique_ptr<file>> open(std::string_view name) override {
    return with_directory(in_, [&](directory& x) { return x.open(full(name)); });
  }
  result<std::unique_ptr<file>> create(std::string_view name) override {
    return with_directory(in_, [&](directory& x) { return x.create(full(name)); });
  }
  result<void> rename(std::string_view from, std::string_view to) override {
    return with_directory(in_, [&](directory& x) { return x.rename(full(from), full(to)); });
  }
  result<void> remove(std::string_view name) override {
    return with_directory(in_, [&](directory& x) { return x.remove(full(name)); });
  }
  result<void> sync() override { return with_directory(in_, std::mem_fn(&directory::sync)); }

private:
  [[nodiscard]] std::string full(std::string_view name) const {
    return prefix_ + std::string{name};
  }

  const std::weak_ptr<directory> in_;
  const std::string prefix_;
};

} // namespace

std::shared_ptr<directory> make_generation_folder(std::weak_ptr<directory> in, uint64_t number) {
  return std::make_shared<generation_folder>(std::move(in), number);
}

result<std::set<uint64_t>> list_generations(const std::weak_ptr<directory>& in) {
  const auto names = with_directory(in, std::mem_fn(&directory::list));
  if (!names)
    return names.reason();
  std::set<uint64_t> numbers;
  for (const auto& name : *names) {
    uint64_t number = 0;
    if (name.starts_with(database_prefix))
      std::from_chars(name.data() + database_prefix.size(), name.data() + name.size(), number);
    if (is_file_of(generation_prefix(number), name))
      numbers.insert(number);
  }
  return numbers;
}

} // namespace caucus::persistence
