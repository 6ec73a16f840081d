# yaml-language-server: $schema=../../scenario.schema.json
name: zone-loss
seed: 5
summary: Servers and clients stand in three zones, and one zone after the other is cut off or loses power; the room must go on.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 3, clients: 9, rooms: 2 }
workload: { broadcasts: 300, every: 10ms..30ms, reads: 20 }

network:
  latency: zone
  loss: 0.5%
  regions:
    north: { nodes: [s1r1, gw1, c1..c3], to: { south: { p50: 2ms, p90: 3ms, p99: 8ms, max: 50ms } } }
    south: { nodes: [s1r2, gw2, c4..c6], to: { west: { p50: 2ms, p90: 3ms, p99: 8ms, max: 50ms } } }
    west: { nodes: [s1r3, gw3, c7..c9], to: { north: { p50: 2ms, p90: 3ms, p99: 8ms, max: 50ms } } }

faults:
  - { every: 1500ms..2500ms, partition: { zone: any }, for: 500ms..1s, at-least: 1 }
  - { at: 2s, power-loss: [s1r2, gw2], restart: 800ms..1500ms, at-least: 1 }

at-least: { cut: 20 }
sometimes: [committed-for-predecessor]
