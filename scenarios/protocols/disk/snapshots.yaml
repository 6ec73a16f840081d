# yaml-language-server: $schema=../../scenario.schema.json
name: snapshots
summary: Replicas that were down get a snapshot in small chunks, while newer ones are taken; all must end with the same messages.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 6, rooms: 2, retention: 10 }
network: { latency: zone, loss: 2%, reorder: 2%, duplicate: 1% }
disk: { sector: 64B }
workload: { broadcasts: 300, every: 5ms..10ms, size: 20B..80B, reads: 20, membership: 10 }
settings: { segmentBytes: 1024, snapshotBytes: 2048, chunkBytes: 512, cache: 4, page: 4, window: 8, append: 4 }

faults:
  - { every: 300ms..800ms, crash: replica, restart: 300ms..1s, at-least: 2 }
  - { every: 500ms..1s, power-loss: replica, restart: 20ms..500ms, at-least: 1 }

sometimes: [snapshot-taken, snapshot-received]
