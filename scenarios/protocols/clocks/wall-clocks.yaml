# yaml-language-server: $schema=../../scenario.schema.json
name: wall-clocks
summary: Wall clocks are a minute off, jump and stand still; nothing may depend on the time of day.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1% }
clocks: { skew: 1m }
workload: { broadcasts: 200, every: 10ms..20ms, reads: 20 }

faults:
  # Forward and back, by more than any timeout.
  - { every: 300ms..700ms, clock-step: node, by: 500ms..2m, at-least: 2 }
  - { every: 500ms..1s, clock-freeze: node, clock: wall, for: 300ms..2s, at-least: 1 }
  # A process that restarts while its clock stands still boots at the same time of day again.
  - { at: 0s, clock-freeze: c1, clock: wall, for: 3s }
  - { every: 400ms..900ms, crash: c1, restart: 10ms..100ms, at-least: 1 }
  - { every: 1s..2s, crash: leader, restart: 50ms..300ms }
