# yaml-language-server: $schema=../../scenario.schema.json
name: heal-quorum
summary: At the end only a majority of the replicas is healed, and the others stay broken for good; all messages still arrive.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
disk: { latency: hdd, sector: 64B }
workload: { broadcasts: 200, every: 5ms..15ms, reads: 20, membership: 10 }

# Faults of two seconds are still there when the others end. The replica that is given up stays cut off,
# stalled, frozen or down, and may go on sending.
faults:
  - { every: 300ms..700ms, power-loss: leader, restart: 1ms..150ms }
  - { every: 500ms..1500ms, crash: replica, restart: 100ms..2s }
  - { every: 500ms..1500ms, partition: { isolate: replica }, for: 100ms..2s }
  - { every: 500ms..1500ms, partition: { from: leader, to: replica }, for: 100ms..2s }
  - { every: 500ms..1500ms, clog: { isolate: replica }, for: 100ms..2s }
  - { every: 500ms..1500ms, disk-stall: replica, for: 100ms..2s }
  - { every: 500ms..1500ms, pause: replica, for: 100ms..2s }

heal: { mode: quorum }
at-least: { retire: 1 }
