# yaml-language-server: $schema=../../scenario.schema.json
name: stale-routes
summary: Gateways that were cut off or frozen use old routes; their requests must still reach the right shard and leader.
protocol: raft-chat
topology: { shards: 2, replicas: 3, gateways: 3, clients: 9, rooms: 3 }
network: { latency: zone, loss: 1% }
workload: { broadcasts: 400, every: 5ms..15ms, reads: 40 }

operations:
  - { at: 800ms, node: gw1, command: move, arguments: { room: general, to: 1 } }
  - { at: 800ms, node: gw1, command: move, arguments: { room: general, to: 2 } }
  - { at: 1600ms, node: gw1, command: move, arguments: { room: random, to: 1 } }
  - { at: 1600ms, node: gw1, command: move, arguments: { room: random, to: 2 } }
  - { at: 1s, node: s1r2, command: lead }
  - { at: 1500ms, node: s2r3, command: lead }

# Both gateways still get requests from clients, and forward them when they are back.
faults:
  - { at: 700ms, partition: { between: [gw2, replicas] }, for: 800ms..1500ms, at-least: 1 }
  - { at: 750ms, pause: gw3, for: 800ms..1500ms, at-least: 1 }
  - { every: 1s..2s, crash: leader, restart: 50ms..300ms }

sometimes: [room-rerouted]
