#include "actors/replicated/handles/reading_handle.hpp"

#include <stdexcept>

namespace caucus {

namespace {

/// Has whoever monitors the second handle hear of the first's end, as long as there is a second.
class end_of_original final : public caf::attachable {
public:
  static constexpr size_t token_type = 0x63617563; // Another than CAF's own.

  explicit end_of_original(reading_handle* second) : key_{second}, second_{second->ctrl()} {}

  void actor_exited(const caf::error& why, spelling::run_queue*) override {
    if (const auto left = caf::actor_cast<caf::strong_actor_ptr>(second_))
      static_cast<reading_handle*>(left->get())->cleanup(caf::error{why}, nullptr);
  }
  bool matches(const token& what) override {
    return what.subtype == token_type && what.ptr == key_;
  }

private:
  const void* key_;
  caf::weak_actor_ptr second_;
};

} // namespace

void reading_handle::handle(caf::mailbox_element_ptr element, spelling::run_queue* host) {
  static_cast<typed_handle*>(of_->get())->ask(std::move(element), host, terms_);
}

reading_handle::~reading_handle() {
  // One may be made for each request.
  static_cast<typed_handle*>(of_->get())->detach({end_of_original::token_type, this});
}

caf::strong_actor_ptr make_reading_handle(const caf::strong_actor_ptr& of, reading_terms terms) {
  auto* actor = of ? of->get() : nullptr;
  if (const auto* other = dynamic_cast<reading_handle*>(actor))
    return make_reading_handle(other->original(), terms);
  if (const auto* source = dynamic_cast<reading_source*>(actor))
    return source->reading(terms);
  if (dynamic_cast<typed_handle*>(actor) == nullptr)
    throw std::invalid_argument{
      "caucus::reading needs a handle that spawn_replicated or connect returned in this process"};
  auto made = make_unscheduled<reading_handle>(actor->home_system(), of, terms);
  static_cast<typed_handle*>(actor)->attach(
    std::make_unique<end_of_original>(static_cast<reading_handle*>(made->get())));
  return made;
}

} // namespace caucus
