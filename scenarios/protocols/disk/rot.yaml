# yaml-language-server: $schema=../../scenario.schema.json
name: rot
summary: Bits rot in the files of one of three replicas; it must repair its log from the others before it leads or counts.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 6, rooms: 2 }
network: { latency: zone, loss: 1% }
disk: { sector: 64B }
workload: { broadcasts: 400, every: 5ms..10ms, size: 20B..80B, reads: 30 }

# Replicas keep little in memory, so they often read the disk.
settings: { segmentBytes: 2048, snapshotBytes: 4096, chunkBytes: 1024, cache: 4, page: 4, append: 8 }

faults:
  - { every: 100ms..300ms, rot: replica, at-least: 2 }
  - { every: 200ms..500ms, crash: replica, restart: 20ms..200ms, at-least: 2 }
  - { every: 500ms..1s, power-loss: leader, restart: 20ms..200ms, at-least: 1 }

sometimes: [damage-found]
