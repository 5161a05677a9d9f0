if(ORDEAL_TESTS)
  add_test(NAME Tutorial.RunsAsWritten COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tutorial_test.py $<TARGET_FILE:ordeal>)
  set_tests_properties(Tutorial.RunsAsWritten PROPERTIES SKIP_RETURN_CODE 77 LABELS cluster TIMEOUT 900 COST 200)
  add_test(NAME Installation.WorksFromAnyFolder COMMAND ${CMAKE_CURRENT_LIST_DIR}/installed_test.sh cmake ${PROJECT_BINARY_DIR})
  add_test(NAME Installation.WorksFromThePackage COMMAND ${CMAKE_CURRENT_LIST_DIR}/installed_test.sh package ${PROJECT_BINARY_DIR})
  set_tests_properties(Installation.WorksFromAnyFolder Installation.WorksFromThePackage
                       PROPERTIES SKIP_RETURN_CODE 77 LABELS cluster TIMEOUT ${test_timeout})
  if(has_simulator AND NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize=")  # as in a release
    add_test(NAME Installation.WorksFromTheArchive COMMAND ${CMAKE_CURRENT_LIST_DIR}/installed_test.sh archive ${PROJECT_BINARY_DIR})
    add_test(NAME CiJobs.GuardAServerInItsOwnRepository COMMAND ${CMAKE_CURRENT_LIST_DIR}/ci_test.py ${PROJECT_BINARY_DIR})
    set_tests_properties(Installation.WorksFromTheArchive CiJobs.GuardAServerInItsOwnRepository
                         PROPERTIES SKIP_RETURN_CODE 77 LABELS cluster TIMEOUT 900 COST 100)
  endif()
endif()
