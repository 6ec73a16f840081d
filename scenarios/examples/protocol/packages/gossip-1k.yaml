# yaml-language-server: $schema=../../../scenario.schema.json
summary: 1,000 peers gossip with epidemic-broadcast-trees, each with ten neighbors, and one of them crashes.
protocol: ./gossip.ts
large: true
topology: { clients: 1000, rooms: 1 }
workload: { broadcasts: 20, every: 100ms..300ms, senders: [c2, c250, c500] }
faults:
  - { at: 2s, crash: c1, restart: never }
