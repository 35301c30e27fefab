# Debian's CMake package for RocksDB also wants the development packages of all that its static library needs.
find_path(ROCKSDB_INCLUDE_DIR rocksdb/db.h REQUIRED)
find_library(ROCKSDB_LIBRARY rocksdb REQUIRED)
if(NOT TARGET caucus_rocksdb)
  add_library(caucus_rocksdb UNKNOWN IMPORTED)
  set_target_properties(caucus_rocksdb PROPERTIES IMPORTED_LOCATION "${ROCKSDB_LIBRARY}"
                                                  INTERFACE_INCLUDE_DIRECTORIES "${ROCKSDB_INCLUDE_DIR}")
endif()
