#include "actors/modules/states/state_view.hpp"

namespace caucus::modules {

namespace {

/// Hands on to a snapshot; keeps what it said of a failure.
class passing_sink final : public archive_sink {
public:
  explicit passing_sink(snapshot_sink& into) : into_{into} {}

  caf::error take(std::string_view bytes) override {
    if (auto done = into_.write(std::as_bytes(std::span{bytes})); !done) {
      failure = std::move(done).reason();
      return caf::make_error(caf::sec::runtime_error);
    }
    return {};
  }

  error failure{errc::machine_failed, "the state can't be written"};

private:
  snapshot_sink& into_;
};

class passing_source final : public archive_source {
public:
  explicit passing_source(snapshot_source& from) : from_{from} {}

  caf::error give(std::string& to) override {
    constexpr size_t piece = size_t{64} << 10;
    const auto before = to.size();
    to.resize(before + piece);
    auto got = from_.read(std::as_writable_bytes(std::span{to}).subspan(before));
    to.resize(before + (got ? *got : 0));
    if (got)
      return {};
    failure = std::move(got).reason();
    return caf::make_error(caf::sec::runtime_error);
  }

  error failure;

private:
  snapshot_source& from_;
};

class state_view final : public snapshot_view {
public:
  state_view(const state_operations& type, const void* state, upgrades::terms_ptr terms)
    : type_{type}, terms_{std::move(terms)} {
    if (type.copy != nullptr)
      copy_ = type.copy(state);
    else if (auto failed = type.save(state, bytes_, nullptr, limits()))
      throw std::runtime_error{to_string(failed)};
  }

  result<void> write(snapshot_sink& into) const override {
    if (!copy_)
      return into.write(std::as_bytes(std::span{bytes_}));
    passing_sink passing{into};
    return write_state(type_, copy_.get(), limits(), passing) ? result<void>{} : passing.failure;
  }

private:
  [[nodiscard]] const type_versions* limits() const {
    return terms_ ? &terms_->scope.limits : nullptr;
  }

  state_operations type_;
  upgrades::terms_ptr terms_;
  state_operations::pointer copy_;
  std::string bytes_;
};

} // namespace

result<void> write_state(const state_operations& type, const void* state,
                         const type_versions* limits, archive_sink& into) {
  std::string gathered;
  if (auto failed = type.save(state, gathered, &into, limits))
    return error{errc::machine_failed, to_string(failed)};
  if (auto failed = into.take(gathered))
    return error{errc::machine_failed, to_string(failed)};
  return {};
}

std::unique_ptr<snapshot_view> take_state_view(const state_operations& type, const void* state,
                                               upgrades::terms_ptr terms) {
  return std::make_unique<state_view>(type, state, std::move(terms));
}

result<void> read_state(const state_operations& type, void* state, snapshot_source& from) {
  passing_source passing{from};
  if (auto failed = type.load(state, passing))
    return passing.failure.code != errc::none ? passing.failure
                                              : error{errc::malformed, to_string(failed)};
  return {};
}

} // namespace caucus::modules
