# Builds mutants. A mutant is a program with one patch applied; only the few sources that the patch touches are compiled
# again.
#
# Example: reads.patch touches target-raftd/raft/reads.cc. At build time the patch is applied to a copy of that file in
# BUILD/mutants/reads/overlay/target-raftd/raft/reads.cc, the copy is compiled with the flags of the library raftd_raft,
# and raftd-mutant-reads is linked from it and from all other objects of raftd. So a mutant costs one compilation and one
# link. raftd itself is compiled in groups of sources, where single objects could not be replaced: the first mutant of a
# library compiles all its sources singly, for all mutants. A patched header changes more: every source of its library,
# and of the libraries that link that one, is compiled again with the overlay first on the include path.

set(MUTANT_APPLY ${CMAKE_CURRENT_LIST_DIR}/../target-raftd/mutants/apply)

# Sets `out` to the targets below target-raftd/ that the program `root` consists of, itself first.
function(ordeal_parts root out)
  set(parts "")
  set(open ${root})
  while(open)
    list(POP_FRONT open part)
    if(part IN_LIST parts OR NOT TARGET ${part})
      continue()
    endif()
    get_target_property(folder ${part} SOURCE_DIR)
    get_target_property(imported ${part} IMPORTED)
    cmake_path(IS_PREFIX PROJECT_SOURCE_DIR ${folder} ours)
    get_target_property(type ${part} TYPE)
    if(imported OR NOT ours OR type STREQUAL "INTERFACE_LIBRARY" OR NOT folder MATCHES "/target-raftd/")
      continue()
    endif()
    list(APPEND parts ${part})
    get_target_property(links ${part} LINK_LIBRARIES)
    if(links)
      list(APPEND open ${links})
    endif()
  endwhile()
  set(${out} ${parts} PARENT_SCOPE)
endfunction()

# Sets `out` to the sources of a target, as absolute paths.
function(ordeal_sources target out)
  get_target_property(folder ${target} SOURCE_DIR)
  get_target_property(sources ${target} SOURCES)
  set(absolute "")
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder} NORMALIZE)
    list(APPEND absolute ${source})
  endforeach()
  set(${out} ${absolute} PARENT_SCOPE)
endfunction()

# Sets `out` to those of `parts` that may include a header of `folder`: the libraries of that folder, and all that link
# them, directly or not.
function(ordeal_parts_that_see folder parts out)
  set(seeing "")
  foreach(part ${parts})
    ordeal_parts(${part} below)
    foreach(one ${below})
      get_target_property(one_folder ${one} SOURCE_DIR)
      cmake_path(IS_PREFIX one_folder ${folder} NORMALIZE at_home)
      if(at_home AND NOT part IN_LIST seeing)
        list(APPEND seeing ${part})
      endif()
    endforeach()
  endforeach()
  set(${out} ${seeing} PARENT_SCOPE)
endfunction()

# Declares `library`: sources of the target `part`, each compiled by itself with the flags of `part`.
function(ordeal_compile_singly library part sources)
  add_library(${library} OBJECT EXCLUDE_FROM_ALL ${sources})
  target_include_directories(${library} PRIVATE $<TARGET_PROPERTY:${part},INCLUDE_DIRECTORIES>)
  target_compile_definitions(${library} PRIVATE $<TARGET_PROPERTY:${part},COMPILE_DEFINITIONS>)
  target_compile_options(${library} PRIVATE $<TARGET_PROPERTY:${part},COMPILE_OPTIONS>)
  target_link_libraries(${library} PRIVATE $<TARGET_PROPERTY:${part},LINK_LIBRARIES>)
  precompile_headers(${library} standard_headers)
endfunction()

# ordeal_mutant(PATCH ROOT PROGRAM): declares PROGRAM, the program ROOT with PATCH applied. A broken patch fails only
# the build of this mutant.
function(ordeal_mutant patch root program)
  cmake_path(GET patch STEM name)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})  # the patch may come to touch other files
  file(STRINGS ${patch} marks REGEX "^\\+\\+\\+ b/")
  list(TRANSFORM marks REPLACE "^\\+\\+\\+ b/([^\t ]*).*" "\\1" OUTPUT_VARIABLE files)

  ordeal_parts(${root} parts)
  set(known "")
  foreach(part ${parts})
    ordeal_sources(${part} sources)
    list(APPEND known ${sources})
  endforeach()
  set(originals "")
  set(headers_in "")  # folders of the patched headers
  foreach(file ${files})
    set(original ${PROJECT_SOURCE_DIR}/${file})
    if(NOT EXISTS ${original} OR NOT (original IN_LIST known OR file MATCHES "\\.h$"))
      add_custom_target(${program} VERBATIM COMMAND ${CMAKE_COMMAND} -E echo
                        "mutant ${name}: ${file} is not a source of ${root}; fix ${patch}" COMMAND ${CMAKE_COMMAND} -E false)
      return()
    endif()
    list(APPEND originals ${original})
    if(file MATCHES "\\.h$")
      cmake_path(GET original PARENT_PATH folder)
      list(APPEND headers_in ${folder})
    endif()
  endforeach()

  set(overlay ${CMAKE_BINARY_DIR}/mutants/${name}/overlay)
  list(TRANSFORM files PREPEND ${overlay}/ OUTPUT_VARIABLE copies)
  if(NOT TARGET mutant-${name}-overlay)
    add_custom_command(OUTPUT ${copies} DEPENDS ${patch} ${originals} ${MUTANT_APPLY}
                       COMMAND ${MUTANT_APPLY} ${patch} ${overlay} ${files}
                       COMMENT "Applying ${name}.patch" VERBATIM)
    add_custom_target(mutant-${name}-overlay DEPENDS ${copies})
  endif()

  set(seeing "")
  foreach(folder ${headers_in})
    ordeal_parts_that_see(${folder} "${parts}" more)
    list(APPEND seeing ${more})
  endforeach()

  # For each part: which of its sources are compiled again, and which of its old objects are left out.
  set(objects "")
  foreach(part ${parts})
    ordeal_sources(${part} sources)
    set(again "")
    set(replaced "")
    foreach(source ${sources})
      cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE relative)
      if(source IN_LIST originals)
        list(APPEND again ${overlay}/${relative})
      elseif(part IN_LIST seeing)
        list(APPEND again ${source})
      else()
        continue()
      endif()
      string(REPLACE "target-raftd" "" object ${relative})  # the objects lie below target-raftd, too
      string(REPLACE "." "[.]" object ${object})  # a backslash would not survive in a list of sources
      list(APPEND replaced "${object}[.]o$")
    endforeach()
    if(NOT again)
      list(APPEND objects $<TARGET_OBJECTS:${part}>)
      continue()
    endif()
    if(NOT TARGET unmutated-${part})
      ordeal_compile_singly(unmutated-${part} ${part} "${sources}")
    endif()
    set(library mutant-${name}-${part})
    if(NOT TARGET ${library})
      ordeal_compile_singly(${library} ${part} "${again}")
      add_dependencies(${library} mutant-${name}-overlay)
      target_include_directories(${library} BEFORE PRIVATE ${overlay})
      target_compile_options(${library} PRIVATE -Wno-unused)  # a mutant may leave a function or a parameter without use
      add_dependencies(mutant-sources ${library})
    endif()
    list(APPEND objects $<TARGET_OBJECTS:${library}>)
    string(JOIN "|" pattern ${replaced})
    list(APPEND objects "$<FILTER:$<TARGET_OBJECTS:unmutated-${part}>,EXCLUDE,${pattern}>")
  endforeach()

  add_executable(${program} EXCLUDE_FROM_ALL ${objects})
  set_target_properties(${program} PROPERTIES LINKER_LANGUAGE CXX)
  # The libraries that the program links. Its own are among them, but nothing is taken from these, since all their
  # objects are there already.
  target_link_libraries(${program} PRIVATE $<TARGET_PROPERTY:${root},LINK_LIBRARIES>)
endfunction()
