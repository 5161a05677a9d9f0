# error: plan_nemesis_interval_tiny.bad.yaml:4:21: nemesis.interval: one fault every 1us for 10h would generate 36000000000 faults, but the limit is 1000000; increase the interval
name: x
duration: 10h
nemesis: {interval: 1us, faults: [kill]}
