# yaml-language-server: $schema=../../scenario.schema.json
name: single-replica
seed: 3
summary: A shard has one replica, which crashes and loses power again and again; all that it acknowledged must be on its disk.
protocol: raft-chat
topology: { shards: 1, replicas: 1, gateways: 1, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1% }
disk: { latency: hdd, sector: 64B }
workload: { broadcasts: 200, every: 10ms..20ms, size: 40B..200B, reads: 20 }

faults:
  - { every: 300ms..700ms, crash: replica, restart: 50ms..200ms, at-least: 2 }
  - { every: 300ms..700ms, power-loss: replica, restart: 50ms..200ms, at-least: 2 }

at-least:
  lost-sector: { count: 1, of: 50% }
  torn-write: { count: 1, of: 10% }
sometimes: [duplicate-dropped]
