// can only await its steps
#include "tests/compile_errors/classes/base.hpp"

#include <caucus/workflow.hpp>

caucus::workflow<> wrong() { co_await std::suspend_always{}; }
