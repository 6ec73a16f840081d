# yaml-language-server: $schema=../../scenario.schema.json
name: small-log
seed: 2
summary: Power fails while every batch begins a new file and snapshots never stop; no order of writes, renames and removals may lose a message.
protocol: raft-chat

# Each batch is a file of its own, and a snapshot follows every second one. Almost nothing stays in memory.
topology: { shards: 1, replicas: 3, gateways: 1, clients: 4, rooms: 1, retention: 2 }
settings: { segmentBytes: 1, snapshotBytes: 128, chunkBytes: 64, cache: 1, page: 2, window: 2, append: 2 }
network: { latency: zone, loss: 1% }

# Slow enough that power often fails during a write, with sectors that tear every write.
disk: { latency: { p50: 200us, p90: 1ms, p99: 5ms, max: 10ms }, sector: 16B }
workload: { broadcasts: 120, every: 5ms..15ms, size: 10B..60B, reads: 10, membership: 10 }

faults:
  - { every: 20ms..100ms, power-loss: replica, restart: 1ms..20ms, at-least: 5 }
  - { every: 50ms..200ms, crash: replica, restart: 1ms..20ms, at-least: 3 }
  - { every: 200ms..500ms, power-loss: replicas, restart: 1ms..50ms, at-least: 1 }

at-least:
  lost-sector: { count: 1, of: 50% }
  torn-write: { count: 1, of: 50% }
  lost-directory-entry: { count: 1, of: 50% }
sometimes: [torn-tail-cut, snapshot-taken, snapshot-received]
