// Derives the layout of a program from the `inspect` functions of its types.

#include "actors/upgrades/layout.hpp"

#include <typeindex>

namespace caucus::upgrades {

namespace {

class layout_builder final : public layout_sink {
public:
  void add_root(const std::string& name, thunk<caf::error(layout_sink&)> describe) {
    const auto position = next_position();
    begin_type({});
    if (try_describe(describe)) {
      layout_.roots.emplace(name, position);
    } else {
      layout_.types.resize(position);
      std::erase_if(elements_, [&](const auto& x) { return x.second >= position; });
    }
    open_.clear();
  }

  program_layout take() { return std::move(layout_); }

  void scalar(const char* type, size_t bits) override {
    add_field(type + (bits != 0 ? std::to_string(bits) : "") + std::exchange(unit_, {}), {});
  }

  void unit(intmax_t numerator, intmax_t denominator) override {
    unit_ = " in " + std::to_string(numerator) + "/" + std::to_string(denominator) + " s";
  }

  void begin_field(std::string_view name, uint32_t first, uint32_t end) override {
    auto inner = open_.back();
    auto& field = inner.field;
    field.name.append(field.name.empty() || name.empty() ? "" : ".").append(name);
    field.first_version = std::max(field.first_version, first);
    field.end_version = std::min(field.end_version, end);
    // A removed field has no name, so its members have no full names.
    if (field.end_version != no_end)
      field.name.clear();
    open_.push_back(std::move(inner));
  }

  void begin_versioned(const char* name, uint32_t oldest, uint32_t newest) override {
    add_field("versioned type", next_position());
    begin_type({name, oldest, newest});
  }

  bool begin_element(const char* container, size_t size, const std::type_info& type) override {
    const auto [known, is_new] = elements_.try_emplace(type, next_position());
    add_field(container + (size != 0 ? " of " + std::to_string(size) : ""), known->second);
    if (is_new)
      begin_type({});
    return is_new;
  }

  void end() override { open_.pop_back(); }

private:
  /// The type that the next value is added to, and the name and versions that it gets.
  struct open_field {
    uint32_t type = 0;
    field_layout field{};
  };

  [[nodiscard]] uint32_t next_position() const {
    return static_cast<uint32_t>(layout_.types.size());
  }

  bool try_describe(thunk<caf::error(layout_sink&)> describe) {
    try { // The application's constructors, and its `inspect`.
      return describe != nullptr && !describe(*this);
    } catch (const std::exception&) {
      return false;
    }
  }

  void begin_type(type_layout type) {
    open_.push_back({next_position()});
    layout_.types.push_back(std::move(type));
  }

  void add_field(std::string type, std::optional<uint32_t> content) {
    auto& added = layout_.types.at(open_.back().type).fields.emplace_back(open_.back().field);
    added.type = std::move(type);
    added.content = content;
  }

  program_layout layout_;
  std::vector<open_field> open_;
  std::map<std::type_index, uint32_t>
    elements_; ///< Ends the recursion of types that contain themselves.
  std::string unit_;
};

} // namespace

program_layout layout_of(const handler_table& table) {
  layout_builder builder;
  builder.add_root("", table.state.describe_layout);
  for (const auto& row : table.rows)
    builder.add_root(row.name, row.describe_layout);
  return builder.take();
}

} // namespace caucus::upgrades
