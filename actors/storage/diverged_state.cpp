#include "actors/storage/diverged_state.hpp"

namespace caucus {

namespace {

/// Makes a `snapshot_writer` use another name than that of a snapshot, which the group may have.
class renaming_directory final : public persistence::directory {
public:
  renaming_directory(directory& real, std::string name) : real_{real}, name_{std::move(name)} {}

  [[nodiscard]] std::string path() const override { return real_.path(); }
  result<std::vector<std::string>> list() override { return real_.list(); }
  result<std::unique_ptr<persistence::file>> open(std::string_view name) override {
    return real_.open(name);
  }
  result<std::unique_ptr<persistence::file>> create(std::string_view name) override {
    return real_.create(name);
  }
  result<void> rename(std::string_view from, std::string_view) override {
    return real_.rename(from, name_);
  }
  result<void> remove(std::string_view name) override { return real_.remove(name); }
  result<void> sync() override { return real_.sync(); }

private:
  directory& real_;
  std::string name_;
};

class paced_file_sink final : public snapshot_sink {
public:
  paced_file_sink(persistence::snapshot_writer& file,
                  const std::function<void(uint64_t)>& keep_pace)
    : file_{file}, keep_pace_{keep_pace} {}

  result<void> write(std::span<const std::byte> bytes) override {
    keep_pace_(bytes.size());
    return file_.write(bytes);
  }

private:
  persistence::snapshot_writer& file_;
  const std::function<void(uint64_t)>& keep_pace_;
};

} // namespace

result<void> write_diverged_state(persistence::directory& into,
                                  const persistence::snapshot_header& header,
                                  const machine_image& image,
                                  const std::function<void(uint64_t)>& keep_pace) {
  const auto name = diverged_file_name(header.group);
  const auto first = into.open(name);
  renaming_directory target{
    into, !first && first.reason().code == errc::not_found ? name : "last-" + name};
  auto file = persistence::snapshot_writer::create(target, header);
  if (!file)
    return file.reason();
  paced_file_sink sink{*file, keep_pace};
  if (auto written = image.write(sink); !written)
    return written;
  const auto finished = file->finish();
  return finished ? result<void>{} : finished.reason();
}

} // namespace caucus
