# yaml-language-server: $schema=../scenario.schema.json
name: misdirected-write
summary: A shard has one replica, and its disk writes to the wrong place; the replica must notice and stop serving.
protocol: rooms
topology: { shards: 1, replicas: 1, gateways: 1, clients: 8, rooms: 2 }
network: { latency: zone }
disk: { sector: 64B, misdirect: 5% }
workload: { broadcasts: 200, every: 10ms..20ms }

faults:
  - { every: 300ms..700ms, power-loss: replica, restart: 50ms..200ms, at-least: 2 }

# No protocol has to survive this. Nothing is due any more, but nothing wrong may be said.
at-least: { misdirected-write: { count: 1, of: 80% } }
