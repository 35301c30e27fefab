# What a user would write: a file each, against the public headers alone.
foreach(name accounts accounts_client accounts_with_atoms bank chat checkout groups inventory lock_service shop web_counter)
  add_executable(example-${name} ${name}.cpp)
  caucus_unit(example-${name} all UNOPTIMIZED)
  target_link_libraries(example-${name} PRIVATE caucus::caucus caucus_warnings)
endforeach()
caucus_allocate_across_threads(example-accounts) # scripts/bench measures it beside caucus-kv.
