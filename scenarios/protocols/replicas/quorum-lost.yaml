# yaml-language-server: $schema=../../scenario.schema.json
name: quorum-lost
seed: 2
summary: Two of three replicas go down for good; the room must stand still, because no majority is left.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
disk: { latency: hdd, sector: 64B }
workload: { broadcasts: 100, every: 5ms..15ms, reads: 10 }

faults:
  - { at: 700ms, power-loss: [s1r2, s1r3], restart: never, at-least: 1 }

heal: { within: 5s }
at-least: { retire: 2 }
expect: stuck
