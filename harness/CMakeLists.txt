# The program `ordeal`. Arrows: harness -> checker, workloads, nemesis; never target-raftd.
if(ORDEAL_GROUPS)
  ordeal_library(harness_busy)     # what runs for each operation of a client, or each event of a history
  ordeal_library(harness_waiting)  # what waits for processes and people
  ordeal_library(harness_testing)  # what tests share
  target_compile_options(harness_waiting PRIVATE ${quick_to_compile})
  target_compile_options(harness_testing PRIVATE ${quick_to_compile})
endif()

# harness_library(NAME SOURCES a.cc... [BUSY b.cc...] LINK lib...): the library of a directory. BUSY sources are fully
# optimized.
function(harness_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;BUSY;LINK" ${ARGN})
  if(ORDEAL_GROUPS)
    target_sources(harness_busy PRIVATE ${ARG_BUSY})
    target_link_libraries(harness_busy PUBLIC ${ARG_LINK})
    ordeal_library(harness_${name} PART_OF harness_waiting SOURCES ${ARG_SOURCES} LINK harness_busy ${ARG_LINK})
  else()
    ordeal_library(harness_${name} SOURCES ${ARG_SOURCES} ${ARG_BUSY} LINK ${ARG_LINK})
  endif()
endfunction()

add_subdirectory(text)
add_subdirectory(transport)
add_subdirectory(spec)
add_subdirectory(record)
add_subdirectory(cluster)
add_subdirectory(verdict)
add_subdirectory(report)
add_subdirectory(run)
add_subdirectory(batch)
add_subdirectory(study)
add_subdirectory(campaign)
add_subdirectory(cli)
