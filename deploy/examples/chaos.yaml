# A one-minute plan for `troupe chaos run` with several kinds of faults. See docs/chaos/experiments.md.
for: 60s
calm: 20s
load:
  writesPerSecond: 20
steps:
  - after: 5s
    do: kill shard 'configmaps#*'
  - after: 5s
    do: kill actor '*-controller'
  - after: 5s
    do: drop 'changes.>' --rate 0.2 --for 10s
  - after: 12s
    do: delay 'ask.>' --rate 0.3 --by 100ms --for 5s
  - after: 8s
    do: pause host '*' --for 5s
rates:
  - every: 20s
    do: kill shard 'pods#*'
