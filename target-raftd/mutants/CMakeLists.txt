# raftd-mutant-NAME for every NAME.patch of this folder (cmake/mutants.cmake says how), and raftd-sim-mutant-NAME for
# those that touch only the protocol core and the store. The default build has only those that the tests below run:
#
#   cmake --build --preset release --target mutants        what `ordeal mutants` runs
#   cmake --build --preset release --target sim-mutants    what target-raftd/mutants/simulate runs
#   cmake --build --preset release --target mutant-sources only compiles the patched sources, as `./test.sh full` does
#
# A new patch needs no line here: the folder is the list, so that adding one is adding one file.
include(${PROJECT_SOURCE_DIR}/cmake/mutants.cmake)
file(GLOB patches CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.patch)

if(ORDEAL_FULL_TESTS)
  add_custom_target(mutant-sources ALL)
else()
  add_custom_target(mutant-sources)
endif()
add_custom_target(mutants)
add_dependencies(mutants raftd)
add_custom_target(sim-mutants)
add_dependencies(sim-mutants raftd-sim)
foreach(patch ${patches})
  cmake_path(GET patch STEM name)
  ordeal_mutant(${patch} raftd raftd-mutant-${name})
  add_dependencies(mutants raftd-mutant-${name})
  file(STRINGS ${patch} outside_the_simulation REGEX "^\\+\\+\\+ b/target-raftd/(storage|net|daemon)/")
  if(NOT outside_the_simulation)
    ordeal_mutant(${patch} raftd-sim raftd-sim-mutant-${name})
    add_dependencies(sim-mutants raftd-sim-mutant-${name})
  endif()
endforeach()

# It damages its state on request, so it is no part of the mutation score.
set(damage_patch ${CMAKE_CURRENT_SOURCE_DIR}/damage/damage.patch)
ordeal_mutant(${damage_patch} raftd raftd-damage)
if(ORDEAL_TESTS AND has_simulator)
  set_target_properties(raftd-damage PROPERTIES EXCLUDE_FROM_ALL OFF)
  script_test(Damage.IsNoticed damage/score.py --bin $<TARGET_FILE_DIR:ordeal> --generators random storm --seeds 1
              --goal 100 restart-lose restart-wipe election-alter election-resurrect PROPERTIES LABELS cluster COST 100)
endif()

if(ORDEAL_TESTS)
  # Only the full tier compiles all mutants. This test finds a stale patch without a build.
  add_test(NAME Mutants.EveryPatchApplies COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/apply --check ${patches})
  set_target_properties(raftd-sim-mutant-lease-vote-in-known-term PROPERTIES EXCLUDE_FROM_ALL OFF)
  add_test(NAME Mutants.AreFoundByTheSimulation/lease-vote-in-known-term
           COMMAND raftd-sim-mutant-lease-vote-in-known-term --from 1 --seeds 500)
  set_tests_properties(Mutants.AreFoundByTheSimulation/lease-vote-in-known-term
                       PROPERTIES PASS_REGULAR_EXPRESSION "No Vote Under A Lease")
endif()

# mutant_test(MUTANT CHECK,... ARGUMENT...): `ordeal ARGUMENT...` passes on raftd, and fails each CHECK on the mutant.
# A legal variant must pass.
function(mutant_test mutant check)
  if(NOT ORDEAL_TESTS)
    return()
  endif()
  set(name Mutants.AreKilled/${mutant}/${check})
  string(REPLACE AreKilled/equiv- AreAcceptedIfLegal/ name ${name})
  if(has_simulator)
    set_target_properties(raftd-mutant-${mutant} PROPERTIES EXCLUDE_FROM_ALL OFF)
    add_test(NAME ${name} COMMAND ${PROJECT_SOURCE_DIR}/tests/mutant_test.py $<TARGET_FILE:ordeal> ${ARGV})
  else()
    add_test(NAME ${name} COMMAND sh -c "echo skipped: this build lacks the simulator && exit 77")
  endif()
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 LABELS cluster TIMEOUT ${test_timeout})
endfunction()

# These patch only sources that compile quickly.
set(testdata ${CMAKE_CURRENT_SOURCE_DIR}/testdata)
mutant_test(readindex-late-ack linearizable scenario late-answers-confirm-no-read)
mutant_test(follower-ack-before-fsync linearizable scenario power-failure-of-all)
mutant_test(no-dedup counter scenario answer-lost)
mutant_test(prevote-deadlock steps scenario refusals-teach-the-term)
mutant_test(vote-stale-log set,convergence scenario ${testdata}/stale-candidate.yaml)
mutant_test(dedup-not-in-snapshot status scenario ${testdata}/restore-sessions.yaml)
mutant_test(checkquorum-off-bridge availability scenario ${testdata}/leader-behind-bridge.yaml)
mutant_test(vote-volatile raft scenario vote-survives-restart --target=raftd-events)
mutant_test(wal-resurrect-overwritten raft scenario restart-after-truncation --target=raftd-events)
mutant_test(snap-config-uncommitted steps scenario ${testdata}/undecided-removals.yaml)
mutant_test(transfer-drop steps scenario failed-hand-over-ends)
set(contention run ${testdata}/contention.yaml --seed=1)
mutant_test(txn-last-compare bank ${contention} --set=workload.name=bank)
mutant_test(txn-last-compare txn ${contention} --set=workload.name=list-append)
mutant_test(txn-last-compare commands scenario storm --seed=1 --target=raftd-seats)
mutant_test(cas-already-there queue ${contention} --set=workload.name=queue)
mutant_test(cas-absent-unconditional lock ${contention} --set=workload.name=lock)
mutant_test(equiv-lagging-status steps scenario minority-has-it-others-win --seed=9)
mutant_test(equiv-lagging-status status ${contention})
mutant_test(equiv-lagging-status linearizable scenario storm --seed=3)
