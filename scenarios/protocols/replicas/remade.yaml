# yaml-language-server: $schema=../../scenario.schema.json
name: remade
summary: A room is deleted and created again while a replica is down; the new room must have nothing of the old one.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 6, rooms: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
workload: { broadcasts: 300, every: 5ms..15ms, reads: 20, rejected: 60% }

operations:
  - { at: 1200ms, node: gw1, command: delete, arguments: { room: general } }
  - { at: 1200ms, client: c2, broadcast: general }
  - { at: 1210ms, client: c3, join: general }
  - { at: 1600ms, node: gw2, command: create, arguments: { room: general~2 } }
  - { at: 1620ms, client: c1, join: general~2 }
  - { at: 1640ms, client: c2, join: general~2 }
  - { at: 1700ms, client: c1, broadcast: general~2, text: anyone here? }
  - { at: 1800ms, client: c3, broadcast: general~2, text: no member and heard all the same }
  - { at: 2s, client: c2, leave: general~2 }
  - { at: 2100ms, client: c1, broadcast: general~2 }
  - { at: 2200ms, client: c2, read: general~2 }

faults:
  - { at: 600ms, crash: s1r2, restart: 1500ms..2500ms, at-least: 1 }
  - { every: 700ms..1500ms, crash: leader, restart: 50ms..200ms }
