# yaml-language-server: $schema=../../scenario.schema.json
name: flaky-network
summary: Every link loses, duplicates and reorders packets all the time; every message still arrives once and in order.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }

# A retry is a packet too, and may be lost or duplicated again.
network: { latency: zone, loss: 3%, duplicate: 2%, reorder: 3% }
event-order: random
workload: { broadcasts: 200, every: 5ms..15ms, senders: skewed, reads: 20 }

# A run without these faults would prove nothing: it counts as inconclusive, not as passed.
at-least: { drop: 30, duplicate: 20, reorder: 30 }
sometimes: [duplicate-dropped]
