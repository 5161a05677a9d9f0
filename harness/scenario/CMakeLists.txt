# Scenarios. Pure: condition (what is compared), scenario (its steps, from YAML), for_target (which of them a target can play), stage (what the wire shows), drawn_scenario with its episodes in drawn/, varied_scenario (write one), outcome (what became of them) <-
# wire, callers, faults (what acts on the cluster) <- player (the steps, one after the other) <- play_scenario (all of it).
ordeal_library(harness_scenario PART_OF harness_waiting
  SOURCES callers.cc drawn_scenario.cc fault_step_yaml.cc faults.cc for_target.cc outcome.cc play_scenario.cc player.cc player_changes.cc player_service.cc scenario_yaml.cc scope.cc stage.cc step_yaml.cc
          varied_scenario.cc
          drawn/disks.cc drawn/elections.cc drawn/members.cc drawn/messages.cc drawn/returns.cc drawn/steps.cc drawn/strike.cc drawn/tug_of_war.cc
  LINK harness_execute harness_run harness_config harness_cluster harness_sandbox nemesis_inject nemesis_plan)
ordeal_test(harness_scenario_test
  SOURCES drawn_scenario_test.cc outcome_test.cc
  LINK harness_scenario harness_mutants
  DEFINE MUTANTS="${PROJECT_SOURCE_DIR}/target-raftd/mutants")
ordeal_test(harness_scenario_command_test
  SOURCES scenario_command_test.cc
  LINK harness_mutants
  LABELS cluster RUNS ordeal raftd)
