# yaml-language-server: $schema=../../scenario.schema.json
name: grow-shrink
seed: 2
summary: A shard grows from one replica to five and shrinks to one again, while leaders crash; no message may be lost.
protocol: raft-chat
topology: { shards: 1, replicas: 1, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
workload: { broadcasts: 500, every: 5ms..15ms, reads: 20 }
settings: { spares: 4 }

operations:
  - { at: 300ms, node: s1r1, command: voters, arguments: { replicas: 1 2 3 } }
  - { at: 1300ms, node: s1r5, command: voters, arguments: { replicas: 1 2 3 4 5 } }
  - { at: 2500ms, node: s1r4, command: voters, arguments: { replicas: 3 4 5 } }
  - { at: 3600ms, node: s1r1, command: voters, arguments: { replicas: 4 } }

faults:
  - { every: 400ms..900ms, crash: leader, restart: 10ms..200ms, at-least: 2 }
  - { every: 400ms..900ms, power-loss: replica, restart: 10ms..200ms, at-least: 1 }
  - { every: 500ms..1s, partition: { isolate: replica }, for: 100ms..400ms, at-least: 1 }

sometimes: [voters-changed, removed-leader-left, transferee-elected]
