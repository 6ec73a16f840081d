# yaml-language-server: $schema=../../scenario.schema.json
name: disk-errors
seed: 12
summary: Reads, writes and syncs fail, and disks stall and fill up; a replica whose disk has failed must be silent until it restarts.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 6, rooms: 2, retention: 20 }
network: { latency: zone }
disk: { latency: hdd, sector: 64B, fail-read: 3%, fail-write: 3%, fail-sync: 5% }
workload: { broadcasts: 300, every: 8ms..16ms, size: 20B..80B, reads: 20 }
settings: { segmentBytes: 2048, snapshotBytes: 4096, chunkBytes: 1024, cache: 4, page: 4, append: 8 }

faults:
  # A replica whose disk has failed serves again only after a restart.
  - { every: 200ms..500ms, crash: replica, restart: 10ms..100ms, at-least: 3 }
  - { every: 500ms..1s, power-loss: replica, restart: 10ms..200ms, at-least: 1 }
  - { every: 700ms..1500ms, disk-stall: replica, for: 50ms..500ms, at-least: 1 }
  - { every: 700ms..1500ms, disk-full: replica, for: 200ms..1s, at-least: 1 }

at-least:
  failed-read: { count: 1, of: 50% }
  failed-write: { count: 1, of: 50% }
  failed-sync: { count: 1, of: 50% }
  refused-write: { count: 1, of: 20% }
sometimes: [snapshot-taken]
