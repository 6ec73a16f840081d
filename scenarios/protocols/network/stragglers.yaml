# yaml-language-server: $schema=../../scenario.schema.json
name: stragglers
summary: Duplicates of packets arrive seconds or minutes late, when their term, link or session is over; they must change nothing.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 6, rooms: 2 }
settings: { sessions: 20 }
network: { latency: zone, straggle: 4%, straggle-delay: 300ms..2m }
workload: { broadcasts: 250, every: 5ms..15ms, reads: 20, membership: 20 }

faults:
  - { every: 400ms..800ms, crash: leader, restart: 50ms..300ms, at-least: 1 }
  - { every: 300ms..700ms, disconnect: client, for: 1ms..200ms, at-least: 1 }
  - { every: 500ms..1s, crash: client, restart: 10ms..100ms }
  - { every: 1s..2s, crash: gateway, restart: 50ms..200ms }

at-least: { straggler: 20 }
