# yaml-language-server: $schema=../../../scenario.schema.json
summary: Twenty peers gossip with epidemic-broadcast-trees, and one of them crashes.
protocol: ./gossip.ts
topology: { clients: 20, rooms: 1 }
workload: { broadcasts: 30, every: 10ms..50ms }
faults:
  - { at: 400ms, crash: c1, restart: never }
