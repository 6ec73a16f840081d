# yaml-language-server: $schema=../../scenario.schema.json
name: grey-network
summary: The links of servers are slow and lossy for a while, but not dead; messages must still arrive.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 0.5% }
workload: { broadcasts: 300, every: 10ms..20ms, reads: 20 }

faults:
  - { every: 600ms..1200ms, grey: leader, loss: 40%, delay: 20ms..200ms, for: 500ms..1500ms, at-least: 2 }
  - { every: 900ms..1800ms, grey: server, loss: 20%, delay: 10ms..100ms, for: 500ms..1s }

at-least: { grey-drop: 20 }
