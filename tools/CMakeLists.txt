# The scripts that build, lint and document ordeal (README.md), and their tests.

# Speeds up clang-tidy (tidy.py), which reads the unity groups of the preset `release`.
find_path(CLANG_INCLUDE_DIR clang/AST/ASTConsumer.h PATHS /usr/lib/llvm-19/include NO_DEFAULT_PATH)
if(ORDEAL_LINT AND CLANG_INCLUDE_DIR)
  add_library(tidy-scope MODULE tidy_scope.cc)
  target_include_directories(tidy-scope SYSTEM PRIVATE ${CLANG_INCLUDE_DIR})
  target_compile_options(tidy-scope PRIVATE -fno-rtti -O0)
endif()

# The rules that a compiler does not know (house_rules.cc), checked at every build.
add_executable(house-rules house_rules.cc)
add_custom_target(check-house-rules ALL COMMAND house-rules ${PROJECT_SOURCE_DIR}
                  COMMENT "House rules: arrows, purity, names" VERBATIM)
if(NOT ORDEAL_TESTS)
  return()
endif()

add_test(NAME HouseRules.HoldInTheWholeTree COMMAND house-rules ${PROJECT_SOURCE_DIR})
script_test(Documents.LinkToWhatIsThere docs.py links)
script_test(Documents.HaveTheTablesOfToday docs.py tables $<TARGET_FILE:ordeal>)
add_test(NAME Documents.BuildIntoASite
         COMMAND mkdocs build --config-file ${PROJECT_SOURCE_DIR}/mkdocs.yml --site-dir ${PROJECT_BINARY_DIR}/site)
script_test(RealBugs.AreToldFromOtherBugs real_bugs_test.py)
script_test(TestSummary.CountsTestsAndExplainsSkips summarize_tests_test.sh)

if(ORDEAL_LINT)
  foreach(linter clang-format shellcheck flake8 mypy eslint)
    script_test(Lint.FindsNothing/${linter} lint.sh ${linter})
  endforeach()
  script_test(Lint.FindsNothing/clang-tidy lint.sh clang-tidy ${PROJECT_BINARY_DIR} PROPERTIES TIMEOUT 3600 COST 300)
  script_test(ClangTidy.FindsPlantedBugs tidy_test.sh ${PROJECT_BINARY_DIR})
  if(ORDEAL_FULL_TESTS)
    script_test(Lint.FindsNothing/actionlint lint.sh actionlint)
  endif()
endif()

set_property(DIRECTORY PROPERTY LABELS one-thread)
