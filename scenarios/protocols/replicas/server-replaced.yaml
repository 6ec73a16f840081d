# yaml-language-server: $schema=../../scenario.schema.json
name: server-replaced
summary: The machine of the leader is gone for good, and a spare replaces it; within 20 seconds nobody may miss a message.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 12, rooms: 3 }
settings: { spares: 1 }
network: { latency: zone, loss: 1% }
workload: { broadcasts: 500, every: 10ms..30ms, reads: 20 }

operations:
  - { at: 3s, node: s1r4, command: voters, arguments: { replicas: 2 3 4 } }

faults:
  - { at: 1s, wipe: s1r1, at-least: 1 }
  - { at: 8s, crash: leader, restart: 100ms..500ms }

deadlines: { delivery: 20s }
sometimes: [voters-changed]
