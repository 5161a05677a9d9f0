# PURE. What the nemesis will do, drawn from a seed: faults, schedule, and who is struck. Links nothing of ours.
ordeal_library(nemesis_plan
  SOURCES choices.cc clock_skew.cc entry_of.cc episodes.cc event.cc fault.cc fault_bags.cc feasible.cc links.cc loss.cc members.cc schedule.cc schedule_text.cc
          selector.cc swarm.cc targets.cc
          faults/clock.cc faults/corrupt_file.cc faults/io_error.cc faults/membership.cc faults/packets.cc
          faults/partition.cc faults/power_failure.cc faults/transfer.cc)
target_compile_options(nemesis_plan PRIVATE ${quick_to_compile})
ordeal_test(nemesis_plan_test OPTIMIZE
  SOURCES clock_skew_test.cc entry_of_test.cc episodes_test.cc fault_test.cc feasible_test.cc loss_test.cc members_test.cc partition_test.cc schedule_test.cc schedule_text_test.cc swarm_test.cc targets_test.cc voting_group_test.cc
          faults/clock_test.cc
  LINK nemesis_plan)

tests_start_no_thread()
