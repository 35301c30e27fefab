// a signal is a data member
#include "tests/compile_errors/classes/base.hpp"

#include <caucus/workflow.hpp>

auto wrong(caucus::steps& step) { return step.signal<&account::cents>(); }
