# Tests of the whole project as users get it: the quickstart, the tutorial, installations, CI jobs and examples.
# All other tests are beside the code that they test.
if(NOT ORDEAL_TESTS)
  return()
endif()
set_property(DIRECTORY PROPERTY LABELS cluster)

script_test(Quickstart.PreparesAMachineWithoutHarm quickstart_test.py)
script_test(Quickstart.ConfiguresWithOnlyItsOwnPackages build_packages_test.py)
script_test(Tutorial.RunsAsWritten tutorial_test.py $<TARGET_FILE:ordeal> PROPERTIES COST 200)
foreach(part Container Listener WithoutHostsFile)
  script_test(RestrictedMachines.GetAVerdict/${part} restricted_machines_test.py $<TARGET_FILE:ordeal> ${part})
endforeach()
if(has_simulator)
  foreach(part Property Campaigns Images Runs Points)
    script_test(VerdictLaws.Hold/${part} verdict_laws_test.py $<TARGET_FILE:ordeal> ${part} PROPERTIES COST 100)
  endforeach()
  foreach(part Store Raftd)
    script_test(Operations.FailOnlyOnBrokenServers/${part} operations_test.py $<TARGET_FILE:ordeal> ${part}
                PROPERTIES COST 100)
  endforeach()
  script_test(MorningReports.SayWhatHappened morning_reports_test.py $<TARGET_FILE:ordeal> PROPERTIES COST 50)
  script_test(StoredFiles.OpenWithAFieldMoreOrLess stored_files_test.py $<TARGET_FILE:ordeal> PROPERTIES COST 50)
  foreach(part Bugs KnownFailures Green Exits Red)
    script_test(Findings.AllCount/${part} findings_test.py $<TARGET_FILE:ordeal> ${part} PROPERTIES COST 100)
  endforeach()
  script_test(Reach.IsProven reach_test.py $<TARGET_FILE:ordeal> PROPERTIES COST 100)
  foreach(part Commands Templates Obligations Store)
    script_test(OwnTests.WorkAsDescribed/${part} own_tests_test.py $<TARGET_FILE:ordeal> ${part} PROPERTIES COST 100)
  endforeach()
endif()
if(NOT ORDEAL_FULL_TESTS)
  return()
endif()

script_test(Installation.WorksFromAnyFolder installed_test.sh cmake ${PROJECT_BINARY_DIR})
script_test(Installation.WorksFromThePackage installed_test.sh package ${PROJECT_BINARY_DIR})
if(has_simulator AND NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize=")  # as in a release
  script_test(Installation.WorksFromTheArchive installed_test.sh archive ${PROJECT_BINARY_DIR} PROPERTIES COST 100)
  script_test(CiJobs.GuardAServerInItsOwnRepository ci_test.py ${PROJECT_BINARY_DIR} PROPERTIES COST 100)
endif()
if(has_simulator)
  set_target_properties(raftd-mutant-equiv-probes PROPERTIES EXCLUDE_FROM_ALL OFF)
  script_test(Pages.TellTheResultOnTheFirstScreen browser_test.py $<TARGET_FILE:ordeal>)
  script_test(ServedPages.FilterAndLinkTheRuns serve_browser_test.py $<TARGET_FILE:ordeal>)
  script_test(Benchmark.ScoresTheGenerators benchmark_test.py $<TARGET_FILE:ordeal> PROPERTIES COST 100)
endif()

# One example runs at a time, because their compilers use all CPUs.
file(GLOB examples CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/configs/libraries/*)
foreach(example ${examples})
  cmake_path(GET example FILENAME name)
  script_test(Examples.PassTheirLintersAndRun/${name} example_test.sh $<TARGET_FILE:ordeal> ${name} lint run
              PROPERTIES RESOURCE_LOCK example COST 100)
endforeach()
add_test(NAME Examples.PassTheirLinters/rheakv
         COMMAND mvn --batch-mode --no-transfer-progress --file ${PROJECT_SOURCE_DIR}/configs/targets/rheakv
                 -Doutput=${PROJECT_BINARY_DIR}/rheakv checkstyle:check)
set_tests_properties(Examples.PassTheirLinters/rheakv PROPERTIES RESOURCE_LOCK example)
