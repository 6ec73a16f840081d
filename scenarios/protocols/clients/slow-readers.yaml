# yaml-language-server: $schema=../../scenario.schema.json
name: slow-readers
summary: Clients read slowly or not at all, and the room keeps few messages; they must delay nobody, and learn what they have missed.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2, retention: 15 }
settings: { page: 3, window: 4, cache: 8 }
network: { latency: zone, loss: 0.5% }
workload: { broadcasts: 500, every: 4ms..8ms, membership: 10, reads: 20 }

faults:
  - { every: 400ms..900ms, stop-reading: client, for: 500ms..2s, at-least: 2 }
  - { every: 400ms..900ms, slow: client, cost: 10ms..80ms, for: 500ms..2s, at-least: 2 }
  - { every: 500ms..1s, disconnect: client, for: 50ms..300ms }

sometimes: [truncated-reader, page-fetched]
