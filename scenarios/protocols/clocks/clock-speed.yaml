# yaml-language-server: $schema=../../scenario.schema.json
name: clock-speed
summary: Clocks run fast or slow, or stand still, and timers with them; a leader that wakes up late must not answer as if it still led.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1% }

# Real clocks drift by about 50 ppm. This is far worse.
clocks: { drift: 1% }
workload: { broadcasts: 200, every: 10ms..20ms, reads: 60 }

faults:
  - { every: 500ms..1s, clock-freeze: leader, clock: monotonic, for: 200ms..1500ms, at-least: 1 }
  - { every: 500ms..1s, clock-freeze: node, clock: monotonic, for: 100ms..1s }
  # Another replica leads before the old leader's clock goes on.
  - { every: 1s..2s, partition: { isolate: leader }, for: 400ms..1s }
