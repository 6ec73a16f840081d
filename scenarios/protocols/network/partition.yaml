# yaml-language-server: $schema=../../scenario.schema.json
name: partition
summary: The network splits into halves with a bridge, into rings, and on links that flap; only a majority may go on.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 0.5% }
workload: { broadcasts: 200, every: 10ms..20ms, reads: 20 }

faults:
  # Two halves, and one replica that reaches both.
  - { every: 1s..2s, partition: { bridge: replica }, for: 200ms..800ms, at-least: 1 }
  # Each replica hears only one other, so each sees another majority.
  - { every: 1s..2s, partition: { ring: replicas }, for: 200ms..800ms, at-least: 1 }
  # Cut and mended again faster than an election takes.
  - { every: 100ms..200ms, from: 1s, until: 2s, partition: { isolate: s1r2 }, for: 20ms..100ms, at-least: 4 }

at-least: { partition: 2, cut: 20 }
