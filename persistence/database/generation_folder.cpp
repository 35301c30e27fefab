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

class generation_folder final : public directory {
public:
  generation_folder(std::weak_ptr<directory> in, uint64_t number)
    : in_{std::move(in)}, number_{number}, prefix_{generation_prefix(number)} {}

  [[nodiscard]] std::string path() const override { return prefix_; }
  result<std::vector<std::string>> list() override {
    auto names = with_directory(in_, std::mem_fn(&directory::list));
    if (names) {
      std::erase_if(*names, [this](const auto& x) { return generation_of_file(x) != number_; });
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
  const uint64_t number_;
  const std::string prefix_;
};

} // namespace

std::optional<uint64_t> generation_of_file(std::string_view name) {
  static const std::regex own_names{
    R"((CURRENT|IDENTITY|LOCK|RESERVE|(MANIFEST|OPTIONS|DROPPED)-\d+)"
    R"(|(loading-\d+|\d{6,})\.(sst|log|dbtmp))(\.dbtmp)?(\.tmp)?)"};
  uint64_t number = 0;
  if (name.starts_with(database_prefix))
    std::from_chars(name.data() + database_prefix.size(), name.data() + name.size(), number);
  const auto prefix = generation_prefix(number);
  const bool is_own = name.starts_with(prefix)
                      && std::regex_match(name.begin() + prefix.size(), name.end(), own_names);
  return is_own ? std::optional{number} : std::nullopt;
}

std::shared_ptr<directory> make_generation_folder(std::weak_ptr<directory> in, uint64_t number) {
  return std::make_shared<generation_folder>(std::move(in), number);
}

result<std::set<uint64_t>> list_generations(const std::weak_ptr<directory>& in) {
  const auto names = with_directory(in, std::mem_fn(&directory::list));
  if (!names)
    return names.reason();
  std::set<uint64_t> numbers;
  for (const auto& name : *names)
    if (const auto number = generation_of_file(name))
      numbers.insert(*number);
  return numbers;
}

} // namespace caucus::persistence
