// these arguments fit no message of the receiver
#include "tests/compile_errors/base.hpp"

void pay(caucus::effects& out) {
  out.tell(caucus::named<account_actor>("account", "bob"), deposit_atom_v, "a hundred");
}
