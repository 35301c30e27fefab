// docs/how-to/call-other-services.md and docs/how-to/sign-users-in.md run this program.

#include "checkout.hpp"

int main(int argc, char** argv) {
  return caucus::serve<checkout::cart, checkout::order>(argc, argv);
}
