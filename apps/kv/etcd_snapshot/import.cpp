#include "apps/kv/etcd_snapshot/import.hpp"

namespace kv {

caucus::result<void> prepare_import(store_options& /*options*/) { return {}; }
void finish_import(const store_options& /*options*/) {}

} // namespace kv
