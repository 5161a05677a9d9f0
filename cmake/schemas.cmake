# Writes the JSON Schemas with the program that was just installed. Part of `cmake --install` (install.cmake).
foreach(kind plan target scenario campaign known-failures)
  execute_process(COMMAND "$ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/bin/ordeal" schema ${kind}
                  OUTPUT_VARIABLE schema RESULT_VARIABLE failed ERROR_QUIET)
  if(failed)
    message(STATUS "No JSON Schemas: ordeal generates them, and a cross-compiled ordeal cannot run here")
    break()
  endif()
  set(file "${CMAKE_INSTALL_PREFIX}/share/ordeal/schemas/${kind}.schema.json")
  file(WRITE "$ENV{DESTDIR}${file}" "${schema}")
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${file}")
endforeach()
