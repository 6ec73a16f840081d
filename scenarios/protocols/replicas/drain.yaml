# yaml-language-server: $schema=../../scenario.schema.json
name: drain
summary: Gateways are drained and return one after the other; their clients must move to another gateway and miss nothing.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 3, clients: 9, rooms: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
workload: { broadcasts: 300, every: 5ms..15ms, membership: 20 }

operations:
  - { at: 300ms, node: gw1, command: drain }
  - { at: 900ms, node: gw1, command: serve }
  - { at: 1s, node: gw2, command: drain }
  - { at: 1500ms, node: gw2, command: serve }
  - { at: 1600ms, node: gw3, command: drain }
  - { at: 1700ms, node: gw1, command: drain }
  - { at: 2500ms, node: gw1, command: serve }

sometimes: [client-redirected]
