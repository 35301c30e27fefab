// docs/how-to/work-with-large-data.md runs this program.

#include "inventory.hpp"

int main(int argc, char** argv) { return caucus::serve<inventory::product>(argc, argv); }
