# Writes man pages from the --help of the programs that were just installed: ordeal.1, ordeal-run.1,
# ordeal-targets-check.1 and so on, and raftd.1. Part of `cmake --install` (install.cmake), which sets HELP2MAN and
# VERSION.

set(prefix "$ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}")
set(pages "${prefix}/share/man/man1")

# write_page(PROGRAM WORD...): writes the pages of a command and of all its subcommands.
function(write_page)
  list(JOIN ARGV " " command)
  list(JOIN ARGV "-" name)
  execute_process(COMMAND ${ARGV} --help OUTPUT_VARIABLE help COMMAND_ERROR_IS_FATAL ANY)
  string(REGEX MATCH "^[^\n]+" summary "${help}")
  execute_process(COMMAND ${HELP2MAN} --no-info --version-string=${VERSION} "--name=${summary}" ${command}
                  OUTPUT_VARIABLE page COMMAND_ERROR_IS_FATAL ANY)
  string(TOUPPER ${name} title)
  string(REGEX REPLACE "\n\\.TH [^ ]+ " "\n.TH ${title} " page "${page}")
  string(REPLACE "\n${command} \\- " "\n${name} \\- " page "${page}")
  string(REPLACE "\nExample: " "\n.SH EXAMPLES\n" page "${page}")
  string(REPLACE "\n.SS \"Exit codes:\"" "\n.SH \"EXIT STATUS\"" page "${page}")
  string(REGEX REPLACE "\n(\\.IP\n)?(ordeal|zcat) " "\n.br\n\\2 " page "${page}")  # each example on its own line
  file(WRITE "${pages}/${name}.1" "${page}")
  execute_process(COMMAND gzip -9nf "${pages}/${name}.1" COMMAND_ERROR_IS_FATAL ANY)

  if(NOT help MATCHES "SUBCOMMAND")
    return()
  endif()
  string(REGEX MATCHALL "\n  [a-z]+  " below "${help}")
  foreach(line ${below})
    string(STRIP "${line}" word)
    write_page(${ARGV} ${word})
  endforeach()
endfunction()

set(ENV{PATH} "${prefix}/bin:$ENV{PATH}")
execute_process(COMMAND ordeal --version RESULT_VARIABLE failed OUTPUT_QUIET ERROR_QUIET)
if(NOT HELP2MAN)
  message(STATUS "No man pages: help2man is not installed")
elseif(failed)
  message(STATUS "No man pages: they are generated from --help, and a cross-compiled ordeal cannot run here")
else()
  write_page(ordeal)
  write_page(raftd)
  file(GLOB written RELATIVE "${pages}" "${pages}/ordeal*.1.gz" "${pages}/raftd.1.gz")
  list(TRANSFORM written PREPEND "${CMAKE_INSTALL_PREFIX}/share/man/man1/")
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES ${written})
  message(STATUS "Installed: man pages in ${pages}")
endif()
