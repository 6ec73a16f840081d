# yaml-language-server: $schema=../../scenario.schema.json
summary: The sync after a write of the leader fails once; the leader must not count that write as durable.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 4, rooms: 2 }
network: { latency: zone }
workload: { broadcasts: 100, every: 5ms..15ms }

faults:
  - { after: { wrote: leader }, nth: 20, disk-fail: it, operation: sync, for: 1s }

at-least: { failed-sync: 1 }
