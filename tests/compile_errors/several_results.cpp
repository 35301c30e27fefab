// a message of a replicated actor has one result
#include "tests/compile_errors/base.hpp"

#if CAUCUS_CAF_VERSION < 1800
using careless_actor = caf::typed_actor<caf::replies_to<balance_atom>::with<int64_t, int64_t>>;
#else
using careless_actor = caf::typed_actor<caf::result<int64_t, int64_t>(balance_atom)>;
#endif
auto wrong = caucus::replicated<careless_actor, account>().query(
  [](const account& x, balance_atom) { return x.balance; });
