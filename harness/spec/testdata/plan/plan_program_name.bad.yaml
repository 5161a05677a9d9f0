# error: plan_program_name.bad.yaml:4:31: nemesis.faults[0].kill.programs[0]: invalid program name "the server"; use letters and digits
name: x
nemesis:
  faults: [{kill: {programs: ["the server"]}}]
