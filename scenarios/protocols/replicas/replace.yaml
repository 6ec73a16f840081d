# yaml-language-server: $schema=../../scenario.schema.json
name: replace
summary: Two disks are wiped, one after the other, and a spare replaces each replica; no message may be lost.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1% }
disk: { latency: ssd, sector: 64B }
workload: { broadcasts: 500, every: 5ms..15ms, size: 40B..200B, reads: 20 }
settings: { spares: 2 }

# Without the first spare, one replica of three would be left after the second loss.
operations:
  - { at: 1s, node: s1r1, command: voters, arguments: { replicas: 1 2 4 } }
  - { at: 1300ms, node: s1r2, command: voters, arguments: { replicas: 1 2 4 } }
  - { at: 3200ms, node: s1r1, command: voters, arguments: { replicas: 1 4 5 } }
  - { at: 3500ms, node: s1r4, command: voters, arguments: { replicas: 1 4 5 } }

faults:
  - { at: 800ms, wipe: s1r3, at-least: 1 }
  - { at: 3s, wipe: s1r2, at-least: 1 }
  - { every: 900ms..1500ms, power-loss: leader, restart: 10ms..100ms, at-least: 1 }

at-least: { wipe: 2 }
sometimes: [voters-changed]
