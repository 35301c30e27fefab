#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/to_wire.hpp"

#include <algorithm>
#include <mutex>

namespace kv {

namespace {

wire::LeaseAnswer lease_message(const answer_origin& from, const lease_answer& x) {
  wire::LeaseAnswer to;
  fill_header(*to.mutable_header(), from, x.revision);
  to.set_id(x.id);
  to.set_seconds(x.ttl_s);
  return to;
}

/// One stream of renewals. A client renews all its leases in one, so many may be under way.
class renewals : public std::enable_shared_from_this<renewals>, private etcd_front {
public:
  renewals(const etcd_front& store, rpc::call_ptr of) : etcd_front{store}, of_{std::move(of)} {}

  void read_next() {
    of_->read([self = shared_from_this()](const std::optional<std::string>& message) {
      if (!message)
        self->note_end();
      else if (wire::Lease asked; parse(self->of_, *message, asked))
        self->renew(asked.id());
    });
  }

private:
  static constexpr size_t under_way_max = 256;

  void renew(int64_t id) {
    const std::lock_guard guard{mutex_};
    ask<lease_answer>(
      store_->shared,
      [self = shared_from_this()](const answer_origin& from, lease_answer& x) {
        self->tell(from, x);
      },
      [of = of_](const refusal& why) { end_with(of, why); }, renew_atom_v, id);
    if (++under_way_ < under_way_max)
      read_next();
  }

  void tell(const answer_origin& from, lease_answer& answer) {
    answer.ttl_s = std::max<int64_t>(answer.ttl_s, 0); // 0: the lease is over.
    of_->write(lease_message(from, answer).SerializeAsString());
    const std::lock_guard guard{mutex_};
    if (under_way_-- == under_way_max)
      read_next();
    finish_if_done();
  }

  void note_end() {
    const std::lock_guard guard{mutex_};
    has_all_ = true;
    finish_if_done();
  }

  void finish_if_done() {
    if (has_all_ && under_way_ == 0)
      of_->finish(0, {});
  }

  const rpc::call_ptr of_;
  std::mutex mutex_; ///< Guards what follows.
  size_t under_way_ = 0;
  bool has_all_ = false; ///< The client has said all.
};

} // namespace

void etcd_service::grant(grpc_call x, const std::string& message) const {
  if (wire::Grant asked; parse(x, message, asked))
    forward<lease_answer>(
      store_->shared, x,
      [](const answer_origin& from, const lease_answer& made) {
        return lease_message(from, made).SerializeAsString();
      },
      grant_atom_v, asked.id(), asked.seconds());
}

void etcd_service::revoke(grpc_call x, const std::string& message) const {
  if (wire::Lease asked; parse(x, message, asked))
    forward<lease_answer>(store_->shared, x, as_header, revoke_atom_v, asked.id());
}

void etcd_service::keep_alive(grpc_call x) const {
  std::make_shared<renewals>(*this, x)->read_next();
}

void etcd_service::time_to_live(grpc_call x, const std::string& message) const {
  if (wire::Lease asked; parse(x, message, asked))
    ask_time_to_live(asked.id(), asked.wants_keys(), requester_of(x),
                     [x](const answer_origin& from, const lease_answer& found) {
                       auto to = lease_message(from, found);
                       to.set_granted_seconds(found.granted_s);
                       for (const auto& key : found.keys)
                         to.add_keys(key);
                       x->answer(to.SerializeAsString());
                     });
}

void etcd_service::leases(grpc_call x, const std::string& /*message*/) const {
  forward_within_budget<leases_answer>(
    store_->own, x,
    [](const answer_origin& from, const leases_answer& all) {
      wire::LeasesAnswer to;
      fill_header(*to.mutable_header(), from, all.revision);
      for (const auto id : all.ids)
        to.add_leases()->set_id(id);
      return to.SerializeAsString();
    },
    leases_atom_v);
}

} // namespace kv
