# yaml-language-server: $schema=../../scenario.schema.json
name: rolling-restart
summary: Each replica is drained and restarted in turn; a leader must hand over before it goes, so that nobody waits for an election.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 0.5% }
workload: { broadcasts: 400, every: 5ms..15ms, reads: 20 }

operations:
  - { at: 500ms, node: s1r1, command: drain }
  - { at: 1200ms, node: s1r2, command: drain }
  - { at: 1900ms, node: s1r3, command: drain }
  - { at: 2600ms, node: s1r1, command: lead }

faults:
  - { at: 700ms, crash: s1r1, restart: 50ms..200ms, at-least: 1 }
  - { at: 1400ms, crash: s1r2, restart: 50ms..200ms, at-least: 1 }
  - { at: 2100ms, crash: s1r3, restart: 50ms..200ms, at-least: 1 }

sometimes: [transferee-elected]
