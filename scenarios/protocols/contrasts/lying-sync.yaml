# yaml-language-server: $schema=../../scenario.schema.json
name: lying-sync
summary: Expected to fail. The disk of the only replica reports a sync as done and has written nothing; after a power loss acknowledged messages are gone.
protocol: raft-chat
topology: { shards: 1, replicas: 1, gateways: 1, clients: 8, rooms: 2 }
network: { latency: zone }
disk: { latency: ssd, sector: 64B, lie: 2% }
workload: { broadcasts: 200, every: 8ms..16ms }

faults:
  - { every: 300ms..700ms, power-loss: replica, restart: 50ms..200ms, at-least: 2 }

at-least: { lying-sync: { count: 1, of: 80% } }
# No protocol survives this. Lost positions are given to other messages, so order and reads break too.
expect: { violated: [persisted, all-or-nothing] }
