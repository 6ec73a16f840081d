# yaml-language-server: $schema=../../scenario.schema.json
name: power-loss-after-sync
summary: Power fails right after a sync, before the process learns of it; what is on the disk must count after the restart.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 6, rooms: 2 }
network: { latency: zone, duplicate: 1% }
disk: { sector: 64B }
workload: { broadcasts: 200, every: 5ms..15ms, size: 40B..200B, reads: 10 }

faults:
  - { after: { synced: leader }, nth: 3, power-loss: it, restart: 10ms..60ms, at-least: 1 }
  - { after: { synced: leader }, nth: 40, times: 3, power-loss: it, restart: 10ms..60ms, at-least: { count: 1, of: 95% } }
  - { after: { received: appendEntries, to: replica }, nth: 20, times: 2, power-loss: it, restart: 10ms..60ms, at-least: 1 }
  - { after: { observed: applied, of: s1r3 }, nth: 25, wait: 0us..5ms, crash: it, restart: 10ms..60ms, at-least: 1 }
  # Only between an election and the first message that the new leader applies.
  - { every: 1ms..3ms, between: [{ observed: becameLeader }, { observed: applied, of: leader }], pause: gw1, for: 20ms..80ms, at-least: { count: 1, of: 50% } }
