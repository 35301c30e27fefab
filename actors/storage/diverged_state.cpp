#include "actors/storage/diverged_state.hpp"

namespace caucus {

namespace {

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
  auto file = persistence::snapshot_writer::create(into, header);
  if (!file)
    return file.reason();
  file->set_final_name(!first && first.reason().code == errc::not_found ? name : "last-" + name);
  paced_file_sink sink{*file, keep_pace};
  if (auto written = image.write(sink); !written)
    return written;
  const auto finished = file->finish();
  return finished ? result<void>{} : finished.reason();
}

} // namespace caucus
