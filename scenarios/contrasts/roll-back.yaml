# yaml-language-server: $schema=../scenario.schema.json
name: roll-back
summary: Expected to fail. After a power loss the file of the only replica is back at an earlier state, with valid checksums.
protocol: rooms
topology: { shards: 1, replicas: 1, gateways: 1, clients: 4, rooms: 1 }
network: { latency: zone }
workload: { broadcasts: 200, every: 10ms..20ms }

faults:
  - { every: 700ms..1200ms, roll-back: replica, age: 50ms..200ms, restart: 50ms..200ms, at-least: 1 }

# Lost positions are given to other messages.
expect: { violated: [persisted, all-or-nothing, ordered] }
