# Speeds up clang-tidy (tidy.py). Needs clang's own headers, so it is built only when asked for.
add_library(tidy-scope MODULE EXCLUDE_FROM_ALL tidy_scope.cc)
target_include_directories(tidy-scope SYSTEM PRIVATE /usr/lib/llvm-14/include)
target_compile_options(tidy-scope PRIVATE -fno-rtti -O0)

# The rules that a compiler does not know (house_rules.cc), checked at every build.
add_executable(house-rules house_rules.cc)
add_custom_target(check-house-rules ALL COMMAND house-rules ${PROJECT_SOURCE_DIR}
                  COMMENT "House rules: arrows, purity, names" VERBATIM)
if(ORDEAL_TESTS)
  add_test(NAME HouseRules.HoldInTheWholeTree COMMAND house-rules ${PROJECT_SOURCE_DIR})
  add_test(NAME Documents.LinkToWhatIsThere COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/docs.py links)
  add_test(NAME Documents.BuildIntoASite
           COMMAND mkdocs build --config-file ${PROJECT_SOURCE_DIR}/mkdocs.yml --site-dir ${PROJECT_BINARY_DIR}/site)
  add_test(NAME Quickstart.WorksWithoutApt COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/prepare_test.sh)
  add_test(NAME SkippedTests.AreListedWithTheirReasons COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/summarize_tests_test.sh)
  add_test(NAME ClangTidy.FindsPlantedBugs COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tidy_test.sh ${PROJECT_BINARY_DIR})
  set_tests_properties(ClangTidy.FindsPlantedBugs PROPERTIES SKIP_RETURN_CODE 77 LABELS one-thread)
  add_test(NAME Documents.HaveTheTablesOfToday COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/docs.py tables $<TARGET_FILE:ordeal>)
endif()
