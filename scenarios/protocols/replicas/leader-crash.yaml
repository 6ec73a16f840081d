# yaml-language-server: $schema=../../scenario.schema.json
name: leader-crash
summary: The leader of a shard crashes again and again while people talk; another replica must take over within two seconds.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 12, rooms: 3 }
network: { latency: zone, loss: 1%, duplicate: { client-server: 0.5% } }
workload: { broadcasts: 400, every: 5ms..15ms, reads: 20, membership: 10 }

faults:
  - { every: 700ms..1400ms, crash: leader, restart: 50ms..1s, at-least: 2 }
  - { every: 1s..2s, crash: gateway, restart: 50ms..300ms }

at-least: { crash: 2 }
sometimes: [committed-for-predecessor, duplicate-dropped]
