# yaml-language-server: $schema=../../scenario.schema.json
name: membership
summary: Clients join, leave and reconnect all the time; each must get exactly the messages of its time as a member.
protocol: raft-chat
topology:
  shards: 2
  replicas: 3
  gateways: 2
  clients: 10
  rooms: { general: { members: 4 }, random: { members: none }, ops: { members: all } }
settings: { page: 2, window: 4, cache: 8 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 2% }
workload: { broadcasts: 300, every: 5ms..15ms, membership: 150, reads: 20 }

faults:
  - { every: 200ms..500ms, disconnect: client, for: 10ms..400ms, at-least: 3 }
  - { every: 700ms..1500ms, crash: leader, restart: 50ms..300ms }
  - { every: 1s..2s, crash: gateway, restart: 50ms..300ms }
