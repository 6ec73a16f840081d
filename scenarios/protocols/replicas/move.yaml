# yaml-language-server: $schema=../../scenario.schema.json
name: move
summary: Rooms move between two shards and back while leaders crash; members, messages and unfinished requests must move with them.
protocol: raft-chat
topology: { shards: 2, replicas: 3, gateways: 2, clients: 8, rooms: 3 }
settings: { append: 4, cache: 16 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
workload: { broadcasts: 500, every: 5ms..15ms, reads: 40, membership: 30 }

# Each room is on one of the two shards. A move to the shard where it is already does nothing.
operations:
  - { at: 300ms, node: gw1, command: move, arguments: { room: general, to: 1 } }
  - { at: 320ms, node: gw2, command: move, arguments: { room: general, to: 2 } }
  - { at: 1s, node: gw1, command: move, arguments: { room: random, to: 2 } }
  - { at: 1s, node: gw1, command: move, arguments: { room: random, to: 1 } }
  - { at: 2s, node: gw1, command: move, arguments: { room: general, to: 1 } }
  - { at: 2200ms, node: gw2, command: move, arguments: { room: general, to: 2 } }
  - { at: 3s, node: gw2, command: move, arguments: { room: room-3, to: 1 } }
  - { at: 3s, node: gw2, command: move, arguments: { room: room-3, to: 2 } }
  - { at: 3500ms, node: gw1, command: move, arguments: { room: general, to: 1 } }

faults:
  - { every: 400ms..900ms, crash: { leader: { shard: 1 } }, restart: 50ms..300ms }
  - { every: 400ms..900ms, crash: { leader: { shard: 2 } }, restart: 50ms..300ms }
  - { every: 1s..2s, crash: gateway, restart: 50ms..300ms }

sometimes: [room-rerouted]
