# yaml-language-server: $schema=../../scenario.schema.json
name: voters
seed: 2
summary: Operators change the voters faster than a change can finish, while everything else fails too; there must never be two majorities.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 6, rooms: 2 }
network: { latency: zone, loss: 3%, duplicate: 3%, reorder: 3%, straggle: 1%, straggle-delay: 1s..5s }
disk: { latency: ssd, sector: 64B }
workload: { broadcasts: 300, every: 10ms..20ms, reads: 30 }
heal: { mode: quorum }

# Few entries per packet, and few packets at a time, so that new voters take long to catch up.
settings: { spares: 3, append: 2, pipeline: 2, heartbeatUs: 20000, electionUs: 100000 }

operations:
  - { at: 300ms, node: s1r1, command: voters, arguments: { replicas: 4 5 6 } }
  - { at: 500ms, node: s1r2, command: voters, arguments: { replicas: 1 2 6 } }
  - { at: 900ms, node: s1r5, command: voters, arguments: { replicas: 1 2 3 4 5 } }
  - { at: 1300ms, node: s1r4, command: voters, arguments: { replicas: 2 5 6 } }
  - { at: 1600ms, node: s1r6, command: lead }
  - { at: 1800ms, node: s1r3, command: voters, arguments: { replicas: 3 } }
  - { at: 2100ms, node: s1r3, command: voters, arguments: { replicas: 1 3 4 } }
  - { at: 2500ms, node: s1r3, command: drain }
  - { at: 2800ms, node: s1r1, command: voters, arguments: { replicas: 1 2 3 4 5 6 } }

faults:
  - { every: 300ms..700ms, power-loss: leader, restart: 10ms..200ms }
  - { every: 300ms..700ms, power-loss: minority, restart: 10ms..200ms }
  - { every: 900ms..1700ms, power-loss: replicas, restart: 10ms..100ms }
  - { every: 300ms..700ms, partition: { isolate: replica }, for: 50ms..400ms }
  - { every: 500ms..1s, partition: { from: leader, to: replicas }, for: 50ms..400ms }
  - { every: 500ms..1s, disk-stall: replica, for: 50ms..300ms }
  - { every: 500ms..1s, pause: leader, for: 50ms..500ms }

sometimes: [voters-changed, removed-leader-left, transferee-elected, stepped-down, divergent-tail-cut]
