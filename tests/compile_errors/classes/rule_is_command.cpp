// a rule is a member function
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::message_options& message) { message.allow_if<&account::deposit>(); }
