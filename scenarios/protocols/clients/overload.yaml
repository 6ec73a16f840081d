# yaml-language-server: $schema=../../scenario.schema.json
name: overload
summary: The disks of a shard stall, so that it gets more requests than it can take; it must reject some and recover by itself.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 12, rooms: 2 }
settings: { waiting: 8, requestsPerPacket: 2, outbox: 16, append: 4, maxNewConnections: 2 }
network: { latency: zone, loss: 1% }
disk: { latency: ssd }
workload: { broadcasts: 800, every: 1ms..4ms, reads: 20, rejected: 60% }

# When the disks work again, retries from the time of the stall must not keep the shard overloaded.
faults:
  - { at: 500ms, disk-stall: replicas, for: 600ms, at-least: 1 }
  - { at: 900ms, storm: clients, for: 10ms..100ms, jitter: 0ms..10ms, at-least: 1 }
  - { at: 2s, disk-stall: leader, for: 300ms }

sometimes: [leader-overloaded, connection-deferred]
